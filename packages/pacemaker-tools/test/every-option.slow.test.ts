/** No option is accepted and ignored: each is refused, changes what a call does, or asks for what always happens. */
import t from 'tap';
import { TOOLS } from '#src/commands.js';
import { planToolCall } from '#src/index.js';
import type { ToolOption } from '#src/options.js';
import { busyCluster } from './busy-cluster.js';
import { callTool, toolCallOf } from './call.js';

const ATTRIBUTE_CALLS = ['-n a', '-n a -v 1', '-n none', '-N node1 -n a', '-l reboot -v 1'];

/** The calls to which each option is appended. It must make a difference in at least one of them. */
const CALLS: Readonly<Record<keyof typeof TOOLS, readonly string[]>> = {
  attrd_updater: ['-n a', '-n a -U 1'],
  cibadmin: ['-Q', '-Q -A //node', '-E', '-M -o nodes -X <node/>', '-5'],
  'corosync-cfgtool': ['-s', '-n'],
  'corosync-cmapctl': ['totem'],
  'corosync-quorumtool': ['-s', '-l', '-l -i'],
  crm_attribute: ATTRIBUTE_CALLS,
  crm_diff: ['-o cib.xml -N <cib/>', '-o cib.xml -N <cib/> -u', '-o cib.xml'],
  cibsecret: ['get web a'],
  crm_error: ['1', '201'],
  crm_report: [''],
  crm_failcount: ['-r bad -G', '-r bad -D', '-r bad -G -n start'],
  crm_master: ['-v 1', '-r db -v 1', '-r db -d 0', '-r db', '-r db -l reboot -v 1'],
  crm_mon: ['-1', '', '--output-as=html', '-d --output-to=f'],
  crm_node: ['-n', '-i', '-R node9'],
  crm_resource: [
    ...['-r web -p a -v 1', '-r web -B -N node2', '-r web -W', '-r web -U', '-r web -a'],
    ...['-r web -D', '-r bad -C -n start', '-r web -M -N node1'],
  ],
  crm_rule: ['-c -r until-2020', '-r until-2020'],
  crm_shadow: ['', '-e copy', '-D copy'],
  crm_simulate: ['-L', '-x cib.xml -I f', '-L -S -d node2'],
  crm_standby: ['-v on', '-G', '-G -l forever', '-l reboot -v on'],
  crm_ticket: ['', '-l', '-t T -g', '-t T -G none', '-t T -S a'],
  crm_verify: ['-L', '-x cib.xml', '-L -V'],
  crmadmin: ['-N', '-D'],
  iso8601: ['-d 2020-01-01T10:00+02:00'],
  'pacemaker-based': [],
  'pacemaker-controld': [],
  'pacemaker-fenced': [],
  'pacemaker-schedulerd': [],
  pacemakerd: ['-F', ''],
  stonith_admin: ['-H node2', '-F node2', '-K -a fence_dummy'],
};

/** Options that request the only behavior that Holdfast has. Their help text says so. */
const ALWAYS_SO: Readonly<Record<string, readonly string[]>> = {
  attrd_updater: ['lifetime', 'wait', 'quiet', 'set'],
  cibadmin: ['local', 'sync'],
  'corosync-cmapctl': ['binary'],
  // None of the calls changes a data record.
  crm_attribute: ['wait', 'all', 'force'],
  crm_diff: ['cib'],
  crm_master: ['wait'],
  crm_mon: ['fancy'],
  crm_node: ['quiet'],
  crm_report: ['corosync'],
  crm_resource: ['all'],
  crm_shadow: ['batch', 'all'],
  crm_simulate: ['fancy'],
  crm_standby: ['wait'],
  crmadmin: ['ipcName'],
  crm_ticket: ['quiet'],
  stonith_admin: ['broadcast'],
};

/** Values for options whose placeholder needs a particular form. All others get `9`. */
const VALUES: Readonly<Record<string, string>> = {
  NODE: 'node9',
  FORMAT: 'xml',
  LIFETIME: 'reboot',
  SECTION: 'status',
  SECTIONS: 'all',
  DATE: '2019-01-01',
  RESULT: 'db_start_0@node1=1',
  BOOLEAN: 'false',
  'NAME=VALUE': 'a=1',
  'a|n|i': 'n',
  '[LEVEL]': '2',
  '[PREFIX]': 'cli',
};

/** Returns everything that a call does, except for the command line, which XML output repeats. */
function effectOf(words: readonly string[]): string {
  const { code, stdout, stderr, repeat, asked } = callTool(words, busyCluster().answers);
  const { limitMs } = planToolCall(toolCallOf(words));
  const changes = asked.filter(({ name }) => name !== 'cib.read');
  return JSON.stringify([
    code,
    stdout.replace(/request=".*"/, ''),
    stderr,
    repeat,
    limitMs,
    changes,
  ]);
}

function wordsOf({ spelled, value }: ToolOption): readonly string[] {
  const [first = ''] = spelled.split(' ');
  return value === undefined ? [first] : [first, VALUES[value] ?? '9'];
}

for (const [program, { options }] of Object.entries(TOOLS))
  void t.test(`every option of ${program} has an effect or is refused`, (t) => {
    const calls = CALLS[program as keyof typeof TOOLS].map((line) => {
      const words = [program, ...line.split(' ').filter((word) => word !== '')];
      return { words, effect: effectOf(words) };
    });
    const ignored = Object.entries(options)
      .filter(([, option]) =>
        calls.every(({ words, effect }) => effectOf([...words, ...wordsOf(option)]) === effect),
      )
      .map(([name]) => name);
    t.same(ignored.sort(), [...(ALWAYS_SO[program] ?? [])].sort());
    t.end();
  });

void t.test('stonith_admin sends its request whatever the delay is', (t) => {
  const call = (...words: readonly string[]): readonly string[] => [
    'stonith_admin',
    '-F',
    'node2',
    ...words,
  ];
  t.equal(planToolCall(toolCallOf(call('--delay', '30', '--timeout', '20'))).limitMs, 50_000);
  t.equal(effectOf(call('--delay', '-1')), effectOf(call()));
  t.end();
});
