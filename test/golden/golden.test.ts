/** Tests that the scheduler matches Pacemaker on every golden cluster: actions, their order, scores and the summary. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { parseXml } from '@holdfast/cib';
import { simulate } from '@holdfast/scheduler';
import t from 'tap';
import { type Difference, judge } from '../scheduler/compare/judge.ts';
import { known } from '../scheduler/compare/known.ts';
import type { Outcome } from '../scheduler/compare/reference.ts';
import { loosen } from '../scheduler/tree.ts';
import type { Step } from './cluster.ts';
import { CLUSTERS } from './clusters.ts';

function read(kind: string, name: string): string {
  return readFileSync(join(GOLDEN, 'scheduler', kind, `${name}.${kind}`), 'utf8');
}

/** Clusters whose scores differ between Pacemaker versions, although the actions are the same. */
const OTHER_SCORES: Readonly<Record<string, string>> = {
  'drbd-pair': 'A6.10: instances take over the likings of what is to be with their clone',
  containers: 'A6.16: a bundle is assigned again for what is to be with it',
};

/**
 * Returns the lines that appear in only one of the two outputs. Unless the step lists its exact differences, ignores
 * known differences between the recorded Pacemaker version and newer ones.
 */
function differences(cluster: string, name: string, { differs }: Step): readonly string[] {
  const text = read('xml', name);
  const parsed = parseXml(text);
  if (!parsed.ok) return [parsed.fault.what];
  const recorded: Outcome = {
    dot: read('dot', name),
    scores: read('scores', name),
    summary: read('summary', name),
  };
  const isCounted = (difference: Difference): boolean =>
    (difference.level !== 'score' || OTHER_SCORES[cluster] === undefined) &&
    known(difference, loosen(parsed.value)) === undefined;
  return judge(simulate(text), recorded)
    .filter((difference) => differs !== undefined || isCounted(difference))
    .map(({ level, by, line }) => `${level}, only ${by}: ${line}`);
}

for (const { name: cluster, steps } of CLUSTERS) {
  void t.test(`${cluster}: every step matches Pacemaker's decision`, (t) => {
    for (const [index, step] of steps.entries()) {
      const name = `${cluster}-${index + 1}-${step.name}`;
      const { rule, lines } = step.differs ?? { rule: 'as recorded', lines: [] };
      t.same(differences(cluster, name, step), lines, `${name}: ${rule}`);
    }
    t.end();
  });
}

void t.test('no recorded case belongs to a removed cluster', (t) => {
  const names = CLUSTERS.flatMap(({ name, steps }) =>
    steps.map((step, index) => `${name}-${index + 1}-${step.name}.xml`),
  );
  t.same(readdirSync(join(GOLDEN, 'scheduler/xml')).sort(), names.sort());
  t.end();
});
