/**
 * Compares the simulation with a recording of real DRBD 8.4, step by step. `npm run accept -- drbd` makes the
 * recording; do not edit it.
 */
import { readFileSync } from 'node:fs';
import { compareGenerations, parseGenerations } from '@holdfast/drbd';
import t from 'tap';
import { playStories } from './play-stories.ts';
import { type NodeObservation, STORIES, STORY_NODES, type StepRecord } from './stories.ts';

const RECORDING = new URL('../test/drbd-8.4.json', import.meta.url);
/** More than the stories ever write. Real DRBD exceeds it by marking a whole extent of the activity log. */
const EXTENT_KIB_MIN = 1024;

/** Returns the properties of a node that do not depend on random identifiers or on traffic counters. */
function describeNode(node: NodeObservation, before: NodeObservation | undefined): object {
  const [, states = 'down', ioFlag] =
    /(cs:\S+ ro:\S+ ds:\S+) +(?:C +)?([rs])/.exec(node.proc) ?? [];
  const [generations] = parseGenerations(node.generations);
  const [previous] = parseGenerations(before?.generations ?? '');
  const [consistent, upToDate, primary, , , peerOutdated] = node.generations.split(':').slice(4);
  const calledHandlers = node.handlers.slice(before?.handlers.length ?? 0).match(/\S+/g) ?? [];
  return {
    states,
    isSuspended: ioFlag === 's',
    hasNewGeneration: previous && generations && previous.current !== generations.current,
    tracksChanges: generations && generations.base !== '',
    flags: { consistent, upToDate, primary, peerOutdated },
    // Real DRBD calls a failing fence-peer handler up to four times for one promotion.
    handlers: [...new Set(calledHandlers)],
    data: node.data,
    write: node.write,
  };
}

function outOfSyncKib(node: NodeObservation | undefined): number {
  return Number(/oos:(\d+)/.exec(node?.proc ?? '')?.[1] ?? 0);
}

function describeRecord(
  record: StepRecord,
  before: StepRecord | undefined,
  real: StepRecord,
): object {
  const generations = STORY_NODES.map((name) =>
    parseGenerations(record.nodes[name]?.generations ?? ''),
  );
  const nodes = STORY_NODES.map((name) => {
    const node = record.nodes[name];
    const isExtent = outOfSyncKib(real.nodes[name]) >= EXTENT_KIB_MIN;
    return (
      node && {
        name,
        ...describeNode(node, before?.nodes[name]),
        outOfSyncKib: isExtent || outOfSyncKib(node),
      }
    );
  });
  return {
    step: record.step,
    code: record.code,
    error: record.code === 0 ? '' : errorOf(record.output ?? ''),
    relation: compareGenerations(generations[0] ?? [], generations[1] ?? []),
    nodes,
  };
}

/** Omits the command line that `drbdadm` repeats, and the output of `drbdmeta` before its error. */
function errorOf(output: string): string {
  return output
    .replace(/^Command '.*/m, '')
    .replace(/^.*(?=Device '0')/s, '')
    .trim();
}

const { steps: real } = JSON.parse(readFileSync(RECORDING, 'utf8')) as {
  readonly steps: readonly StepRecord[];
};
const simulated = playStories();

void t.test('the recording contains the steps of the current stories', (t) => {
  const titles = (records: readonly StepRecord[]): readonly string[] =>
    records.map(({ story, step }) => `${story}: ${step}`);
  t.same(titles(real), titles(simulated), 'if not, run: npm run accept -- drbd');
  t.end();
});

for (const { name } of STORIES) {
  void t.test(`the simulation agrees with DRBD 8.4: ${name}`, (t) => {
    for (const [index, expected] of real.entries()) {
      const actual = simulated[index];
      if (expected.story !== name || actual === undefined) continue;
      t.strictSame(
        describeRecord(actual, simulated[index - 1], expected),
        describeRecord(expected, real[index - 1], expected),
        `step ${index}: ${expected.step}`,
      );
    }
    t.end();
  });
}
