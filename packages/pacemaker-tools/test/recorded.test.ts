/** Tests that calls recorded with Pacemaker 2.1.5 produce the same output and exit codes with Holdfast. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { callTool } from './call.js';
import { fakeCluster } from './cluster.js';

const DIRECTORY = 'runtime';
const AGENT = { OCF_RESOURCE_INSTANCE: 's' };

/**
 * Returns the lines of one section of the recording. The `rc=0` lines are dropped, so a missing exit code means
 * success.
 */
function recorded(file: string, from: string, to: string): readonly string[] {
  const lines = readFileSync(join(GOLDEN, DIRECTORY, file), 'utf8').split('\n');
  const start = lines.indexOf(from);
  const end = lines.indexOf(to, start);
  if (start < 0 || end < 0) throw new Error(`${file} has no section ${from}`);
  return lines.slice(start + 1, end).filter((line) => line !== 'rc=0');
}

type Row = string | readonly [line: string, environment: Readonly<Record<string, string>>];

function printed(rows: readonly Row[]): readonly string[] {
  const { answers } = fakeCluster();
  return rows.flatMap((row) => {
    const [line, environment] = typeof row === 'string' ? [row, {}] : row;
    const { code, stdout, stderr } = callTool(line, answers, environment);
    const text = `${stdout}${stderr}${code === 0 ? '' : `rc=${code}\n`}`;
    return text.split('\n').slice(0, -1);
  });
}

const SECTIONS: readonly (readonly [from: string, to: string, rows: readonly Row[]])[] = [
  [
    '## names',
    '## N by id',
    ['crm_node -n', 'crm_node -l', 'crm_node -p', 'crm_node -q', 'crm_node -i', 'crm_node -l -p'],
  ],
  ['## N by id', '## crm_attribute perm', ['crm_node -N 2', 'crm_node -N 9']],
  [
    '## crm_attribute perm',
    '## reboot',
    [
      'crm_attribute -N node1 -n colour -v red',
      'crm_attribute --node=node1 --name=colour --query',
      'crm_attribute -N node1 -n colour -GQ',
      'crm_attribute -N node1 -n nosuch -G',
      'crm_attribute -N node1 -n nosuch -G -d dflt -q',
    ],
  ],
  [
    '## attrd',
    '## failcount',
    [
      'attrd_updater -n a1 -U 3',
      'attrd_updater -n a1 -Q',
      'attrd_updater -n a1 -Q -A',
      'attrd_updater -n a1 -Q -N node2',
      'attrd_updater -n nosuch -Q',
      'attrd_updater -n a1 -D',
      'attrd_updater -n a1 -Q',
      'attrd_updater -p -n priv1 -U 3',
      'attrd_updater -n priv1 -Q',
    ],
  ],
  [
    '## failcount',
    '## crm_resource',
    ['crm_failcount -r r1 -N node1 -G', 'crm_failcount -r r1 -N node1 -G -q'],
  ],
  [
    '## promotion',
    'error: No resource specified',
    [
      ['crm_master -l reboot -v 5', AGENT],
      ['crm_attribute --promotion -G', AGENT],
      'crm_attribute -p s -G -q',
      'crm_attribute -p -G',
      ['crm_master -l reboot -G -q', AGENT],
    ],
  ],
];

/** Number of lines to compare in the attrd section. The rest of that section shows the contents of the CIB. */
const ATTRD_LINES = 7;

for (const [from, to, rows] of SECTIONS)
  void t.test(from, (t) => {
    const lines = recorded('tools-attributes.out', from, to);
    t.same(printed(rows), from === '## attrd' ? lines.slice(0, ATTRD_LINES) : lines);
    t.end();
  });

void t.test('the commands listed in the recording produce the same output', (t) => {
  const text = readFileSync(join(GOLDEN, DIRECTORY, 'tools-resource-stonith.out'), 'utf8');
  const calls = text
    .split(/^\$ /m)
    .filter((each) => /^(crm_standby|crm_attribute) /.test(each))
    .map((each) => each.split('\n').filter((line) => line !== '' && line !== 'rc=0'));
  t.ok(calls.length >= 10);
  const { answers } = fakeCluster();
  for (const [line = '', ...expected] of calls) {
    const { code, stdout, stderr } = callTool(line, answers);
    const ended = `${stdout}${stderr}${code === 0 ? '' : `rc=${code}\n`}`;
    t.same(ended.split('\n').slice(0, -1), expected, line);
  }
  t.end();
});
