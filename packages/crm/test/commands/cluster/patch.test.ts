import type { PatchState } from '@holdfast/ipc';
import t from 'tap';
import { findRunningChange } from '#src/change/lock.js';
import { type NodePair, parseProbeOutput } from '#src/change/nodes.js';
import { commandLine } from '#src/commands/cluster/patch/command.js';
import { summaryText } from '#src/commands/cluster/patch/follow.js';
import { aptCalls, readForecast } from '#src/commands/cluster/patch/forecast.js';
import { initialPatch } from '#src/commands/cluster/patch/plan.js';
import { shellFor } from '../../support/crm.js';

const NODES = [
  { node: 'haone', services: [] },
  { node: 'hatwo', services: ['db'] },
];
const STOPPED: PatchState = {
  ...initialPatch({ line: 'deploy 1', reboot: true }, NODES),
  phase: 'stopped',
  turns: [
    { node: 'haone', result: 'rebooted', isDone: true },
    { node: 'hatwo', result: 'pending', isDone: false },
  ],
  failure: {
    node: 'hatwo',
    text: 'the command failed',
    output: 'login with password=tiger\nE: no space',
  },
  services: [
    { name: 'db', outagesMs: [2140, 900] },
    { name: 'dns', outagesMs: [] },
  ],
};

void t.test('wrong options are refused before the cluster is contacted', async (t) => {
  for (const [words, error] of [
    [['--rebot'], 'unknown option --rebot'],
    [[' '], 'the command is empty'],
    [['--timeout', '0'], '--timeout must be between 1s and 24h'],
    [['--status', 'true'], '--status only shows a patch'],
  ] as const) {
    const shell = await shellFor({ path: '/nonexistent' });
    t.equal(await shell.runCommand('cluster', 'patch', ...words), 64);
    t.match(shell.said.err, error);
  }
});

void t.test('several words are quoted, and a single one is shell text', (t) => {
  t.same([[], ['a && b'], ['echo', '$HOME; x']].map(commandLine), [
    undefined,
    'a && b',
    "echo '$HOME; x'",
  ]);
  t.end();
});

void t.test('a resumed patch keeps its settings, and runs a new command on both nodes', (t) => {
  t.match(initialPatch({}, NODES, STOPPED), {
    ...{ id: STOPPED.id, attempt: 2, phase: 'resume', node: 'hatwo', failure: null },
    job: { line: 'deploy 1', forcesReboot: true },
    turns: [{ isDone: true }, { isDone: false }],
  });
  t.same(initialPatch({ line: 'deploy 2' }, NODES, STOPPED).turns, [
    { node: 'hatwo', result: 'pending', isDone: false },
    { node: 'haone', result: 'rebooted', isDone: false },
  ]);
  t.end();
});

void t.test('a running patch holds the lock without a process', async (t) => {
  const holder = { kind: 'cluster patch', subject: 'cluster', owner: null };
  const nodes = [] as unknown as NodePair;
  t.match(await findRunningChange(nodes, [{ ...holder, isDelegated: true }]), {
    error: 'already running',
  });
  t.equal(await findRunningChange(nodes, [{ ...holder, isDelegated: false }]), undefined);
});

void t.test('the summary has each node and each interruption, and masks the output', (t) => {
  const text = summaryText(STOPPED);
  t.match(text, '  E: no space\n\nhaone  patched and rebooted\nhatwo  the command did not succeed');
  t.match(text, 'db     interrupted for 2.1 s and 0.9 s\ndns    not interrupted\n');
  t.notMatch(text, /tiger/);
  t.end();
});

void t.test('only plain calls of apt are simulated', (t) => {
  for (const [line, calls] of [
    [null, ['upgrade --with-new-pkgs']],
    ['apt-get update && A=1 apt-get -y dist-upgrade; apt purge x', ['-y dist-upgrade', 'purge x']],
    ['apt install $(cat list)', []],
    ['/opt/deploy upgrade', []],
  ] as const)
    t.same(aptCalls(line), calls);
  t.end();
});

void t.test('changes to PostgreSQL and the DRBD module are announced', (t) => {
  const kernel = 'change=linux-image-6.1.0-9-amd64 - 6.1.9';
  for (const [probe, warning] of [
    ['change=postgresql-15 15.1-1 15.2-1\nchange=postgresql-common 248 278', undefined],
    ['change=postgresql-17 - 17.1-1', /17 would be installed beside 15/],
    ['change=postgresql-15 15.1-1 -', /15 would be removed/],
    ['change=postgresql-server 13.4 16.1', /13 would be replaced by 16/],
    ['change=drbd-dkms 9.2.1-1 9.2.9-1', undefined],
    ['change=drbd-dkms - 9.2.9-1', /change the DRBD module to version 9/],
    ['change=drbd-dkms 9.2.1-1 -', /DRBD module, would be removed/],
    [kernel, undefined],
    [`drbd=separate\n${kernel}`, /may be missing for linux-image-6.1.0-9-amd64/],
    [`drbd=separate\n${kernel}\nchange=linux-headers-6.1.0-9-amd64 - 6.1.9`, undefined],
  ] as const) {
    const { warnings } = readForecast(parseProbeOutput(`asked=yes\npostgres=15\n${probe}`));
    t.matchOnly(warnings, warning === undefined ? [] : [warning], probe);
  }
  t.end();
});
