/**
 * Replays the recorded `cibadmin` session (C12) against Holdfast's tool. The results must match, except for those
 * listed in `OTHERWISE`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import { callTool } from './call.js';
import { type OneCluster, oneCluster, saveCib, xmlOf } from './one-cluster.js';

const DIRECTORY = 'runtime';
const read = (name: string): string => readFileSync(join(GOLDEN, DIRECTORY, name), 'utf8');

type Recorded = { readonly line: string; readonly output: string; readonly code: number };

/** Parses a recorded session. Each entry has `$ command`, its output (truncated if long), and `rc=N`. */
function recordedSession(text: string): readonly Recorded[] {
  return [...text.matchAll(/^\$ (.*)\n([^]*?)rc=(\d+)$/gm)].map(
    ([, line = '', output = '', code]) => ({
      line,
      output,
      code: Number(code),
    }),
  );
}

/**
 * Splits a recorded command line into arguments. The XML after `-X` is one argument, and any text after it holds
 * further options.
 */
function wordsOf(line: string): readonly string[] {
  const [before = '', after] = line.split(/ -X (?=<)/);
  if (after === undefined) return before.split(' ');
  const [, xml = '', rest = ''] = /^(.*>)(.*)$/.exec(after) ?? [];
  return [...before.split(' '), '-X', xml, ...rest.split(' ').filter((word) => word !== '')];
}

function startCib(): OneCluster {
  const nodes = `<nodes><node id="1" uname="node1"><instance_attributes id="nodes-1"><nvpair id="nodes-1-colour" name="colour" value="red"/></instance_attributes><utilization id="nodes-1-utilization"><nvpair id="nodes-1-utilization-cpu" name="cpu" value="4"/></utilization></node><node id="2" uname="node2"/></nodes>`;
  const alerts = '<alerts><alert id="a1" path="/bin/true"/></alerts></configuration>';
  const configuration = read('config.xml')
    .replace('<nodes/>', nodes)
    .replace('</configuration>', alerts);
  const attributes = 'crm_feature_set="3.16.1" admin_epoch="0" epoch="27" num_updates="23"';
  return oneCluster(
    xmlOf(
      `<cib ${attributes}>${configuration}<status><node_state id="1" uname="node1"/></status></cib>`,
    ),
  );
}

/** Commands for which Holdfast differs from Pacemaker, with the expected exit code and the reason. */
const OTHERWISE: readonly (readonly [line: RegExp, code: number, why: string])[] = [
  [/-Q -o nosuch/, 105, 'a section that does not exist is not the whole CIB'],
  [/-X <cib admin_epoch="1"/, 3, 'the term decides, not admin_epoch'],
  [/-X <cib admin_epoch="0"/, 0, 'and so it is 0 still'],
  [/-o status/, 3, 'the status is what nodes report'],
];

/** Commands whose output depends on Pacemaker's entire CIB. Only their exit code is compared. */
const WHOLE = /-Q -l -n|-Q -t 1 -n|-[56] -x/;

function prepareFiles(cluster: OneCluster, line: string): void {
  if (!line.startsWith('crm_diff -o a.xml -n b.xml')) return;
  saveCib(cluster, 'a.xml');
  cluster.files.set(
    'b.xml',
    (cluster.files.get('a.xml') ?? '').replace('score="50"', 'score="60"'),
  );
}

const withVersionsLeftOut = (text: string): string =>
  text.replace(/(<(?:source|target)) [^>]*>/g, '$1/>');

void t.test('the results match the recorded session', (t) => {
  const cluster = startCib();
  const session = recordedSession(read('cibadmin.out'));
  t.equal(session.length, 41);
  for (const { line, output, code } of session) {
    prepareFiles(cluster, line);
    const ours = callTool(wordsOf(line), cluster.answers);
    if (line.startsWith('crm_diff -o a.xml -n b.xml')) cluster.files.set('p.xml', ours.stdout);
    const otherwise = OTHERWISE.find(([pattern]) => pattern.test(line));
    if (otherwise !== undefined) {
      t.equal(ours.code, otherwise[1], `${line}: ${otherwise[2]}`);
      continue;
    }
    t.equal(ours.code, code, `${line}\n${ours.stderr}`);
    if (WHOLE.test(line)) continue;
    const [first = ''] = output.split('\n');
    const isError = /^Call |^Couldn't /.test(first);
    if (isError) t.ok(ours.stderr.startsWith(`${first}\n`), `${line}: ${first}`);
    // Holdfast lists the errors instead of printing a rejected CIB.
    const rest = isError ? output.slice(first.length + 1) : output;
    if (code !== 78 && code !== 107)
      t.equal(withVersionsLeftOut(ours.stdout), withVersionsLeftOut(rest), line);
  }
  t.end();
});
