/** Alerts: rows 98 to 102. Each alert agent logs how it was called. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type TestCluster, withCluster } from '@holdfast/harness/cluster.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode } from './node.ts';
import { installRecordingAgent } from './recording-agent.ts';

const CRM = programPath('crm');

/** These rows use a separate node. Otherwise their alerts would fire for the resources of all other rows. */
const GROUP = 'alerts';
const inGroup = (act: (node: OneNode) => Promise<void>) => (): Promise<void> =>
  withNode(act, GROUP);

export const ROWS: readonly Row[] = [
  { number: 98, name: 'each recipient has its own settings', run: inGroup(recipients) },
  {
    number: 99,
    name: 'attribute changes are reported if they are selected',
    run: inGroup(attributes),
  },
  { number: 100, name: 'a hung alert agent is killed', run: inGroup(hangingProgram) },
  { number: 101, name: 'an expected probe result causes no alert', run: inGroup(probes) },
  { number: 102, name: 'every member reports a lost node', run: lostNode },
];

/** An alert agent that logs its environment in the directory `rec`, one line per call. */
const RECORDER = `#!/bin/sh
[ -z "$asks" ] || export node_name="$(crm_node -n)" uid="$(id -u)"
{ { env; echo "started=$(date +%s)"; } | tr '\\n' '\\t'; echo; } >> "$HOLDFAST_ROOT/rec/$file.alerts"
[ -z "$sleep" ] || sleep "$sleep"
`;

function installRecorder(root: string): string {
  const path = join(root, 'alert-recorder');
  if (!existsSync(path)) writeFileSync(path, RECORDER, { mode: 0o755 });
  return path;
}

type Call = Readonly<Record<string, string>>;

function callsOf(root: string, file: string): readonly Call[] {
  const path = join(root, `rec/${file}.alerts`);
  if (!existsSync(path)) return [];
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => {
    const pairs = line.split('\t').map((pair) => pair.split(/=(.*)/s, 2));
    const told = pairs.map(([name = '', value = '']) => [name.replace('CRM_alert_', ''), value]);
    return Object.fromEntries(told) as Call;
  });
}

/** Runs `crm configure` as a user would, and retries if another row has changed the configuration concurrently. */
async function crm(root: string, line: string): Promise<void> {
  await eventually(`crm configure ${line}`, async () => {
    const shell = spawn(process.execPath, [CRM, 'configure', ...line.split(' ')], {
      env: { ...process.env, HOLDFAST_ROOT: root },
      stdio: 'ignore',
    });
    const [code] = (await once(shell, 'exit')) as [number];
    return code === 0;
  });
}

async function recipients({ root, configure, result }: OneNode): Promise<void> {
  const path = installRecorder(root);
  await crm(
    root,
    `alert a98 ${path} attributes file=a98 asks=1 to { on attributes mine=98 } to { off attributes file=off98 meta enabled=false }`,
  );
  const failOnce = 'rm "$HOLDFAST_ROOT/rec/p98.fail" 2>/dev/null && exit 1';
  const ops = [[{ name: 'monitor', interval: '1s' }]] as const;
  await configure('p98', primitive('p98', { on_monitor: failOnce }, { ops }));
  await result('p98', 'monitor_1000');
  writeFileSync(join(root, 'rec/p98.fail'), '');
  const ofMine = (): readonly Call[] => callsOf(root, 'a98').filter(({ rsc }) => rsc === 'p98');
  const failures = (): readonly Call[] => ofMine().filter(({ rc }) => rc === '1');
  await eventually(
    'it recovers',
    () => ofMine().at(-1)?.['task'] === 'monitor' && failures().length > 0,
  );
  assert.equal(failures().length, 1);
  const { recipient, mine, interval, desc, node_sequence: sequence } = failures()[0] ?? {};
  assert.deepEqual(
    { recipient, mine, interval, desc },
    {
      ...{ recipient: 'on', mine: '98', interval: '1000', desc: 'error' },
    },
  );
  assert.equal(failures()[0]?.['node_name'], 'haone', 'it may ask for the state of the cluster');
  const users = readFileSync('/etc/passwd', 'utf8');
  const [, other] = process.getuid?.() === 0 ? (/^hacluster:[^:]*:(\d+)/m.exec(users) ?? []) : [];
  assert.equal(failures()[0]?.['uid'], other ?? String(process.getuid?.()));
  const numbers = ofMine().map((call) => Number(call['node_sequence']));
  assert.ok(numbers.every((number, at) => at === 0 || number > (numbers[at - 1] ?? 0)));
  assert.ok(Number(sequence) > (numbers[0] ?? 0));
  assert.deepEqual(callsOf(root, 'off98'), []);
}

async function attributes({ root, client }: OneNode): Promise<void> {
  const path = installRecorder(root);
  await crm(root, `alert all99 ${path} attributes file=all99`);
  await crm(root, `alert one99 ${path} attributes file=one99 select attributes { a99 }`);
  const set = { node: 'haone', lifetime: 'reboot', user: 'test', value: '5' } as const;
  for (const name of ['b99', 'a99']) await client.call('node.attribute', { ...set, name });
  await eventuallyValue(
    'the change is reported',
    () => callsOf(root, 'one99'),
    (seen) => seen.length > 0,
  );
  const told = callsOf(root, 'one99').map(({ kind, node, nodeid, ...call }) => {
    const value = call['attribute_value'];
    return { kind, node, nodeid, name: call['attribute_name'], value };
  });
  assert.deepEqual(told, [
    { kind: 'attribute', node: 'haone', nodeid: '1', name: 'a99', value: '5' },
  ]);
  assert.ok(callsOf(root, 'all99').every(({ kind }) => kind !== 'attribute'));
}

async function hangingProgram({ root, configure, result, log }: OneNode): Promise<void> {
  const path = installRecorder(root);
  await crm(root, `alert slow100 ${path} attributes file=slow100 sleep=60.100 meta timeout=8s`);
  await crm(root, `alert next100 ${path} attributes file=next100`);
  await configure('p100', primitive('p100'));
  await result('p100', 'last_0', 'start');
  const told = (file: string): Call | undefined =>
    callsOf(root, file).find(({ rsc }) => rsc === 'p100');
  await eventually('both are called', () => ['next100', 'slow100'].every((file) => told(file)));
  const { started, timestamp_epoch: happened } = told('next100') ?? {};
  assert.ok(Number(started) - Number(happened) < 8, 'it did not wait for the other');
  const killed = /alert slow100 \(.*?\) was killed after exceeding its timeout of 8s/;
  await eventuallyValue(
    'the alert agent is killed',
    () => log(),
    (seen) => killed.test(seen),
  );
  await crm(root, 'delete slow100');
  await eventually(
    'no process of the alert agent is left',
    () => !isRunning(['sleep', '60.100'].join('\0')),
  );
}

function isRunning(commandLine: string): boolean {
  return readdirSync('/proc').some((id) => {
    try {
      return /^\d+$/.test(id) && readFileSync(`/proc/${id}/cmdline`, 'utf8').includes(commandLine);
    } catch {
      return false;
    }
  });
}

async function probes({ root, configure, result }: OneNode): Promise<void> {
  const path = installRecorder(root);
  await crm(root, `alert a101 ${path} attributes file=a101`);
  writeFileSync(join(root, 'rec/found101'), '');
  const meta = { 'target-role': 'Stopped' };
  for (const id of ['none101', 'found101']) await configure(id, primitive(id, {}, { meta }));
  await result('none101', 'last_0');
  const isOfMine = ({ rsc }: Call): boolean => rsc?.endsWith('101') === true;
  const told = (): readonly Call[] => callsOf(root, 'a101').filter(isOfMine);
  await eventuallyValue(
    'the probed resource is stopped',
    () => told(),
    (seen) => seen.some(({ task }) => task === 'stop'),
  );
  const seen = told().map(({ rsc, task, rc, target_rc }) => [rsc, task, rc, target_rc]);
  assert.deepEqual(seen, [
    ['found101', 'monitor', '0', '7'],
    ['found101', 'stop', '0', '0'],
  ]);
}

const THREE = ['one', 'two', 'three'];

function lostNode(): Promise<void> {
  return withCluster(loseThirdNode, { names: THREE });
}

async function loseThirdNode(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) installRecordingAgent(node);
  await cluster.start();
  const path = join(cluster.directory, 'alert-recorder');
  writeFileSync(path, RECORDER, { mode: 0o755 });
  await crm(cluster.node('one').root, `alert a102 ${path} attributes file=a102 select nodes`);
  await cluster.node('three').stop('SIGKILL');
  for (const name of ['one', 'two']) {
    const told = (): readonly Call[] => callsOf(cluster.node(name).root, 'a102');
    await eventuallyValue(
      `${name} reports the lost node`,
      () => told(),
      (seen) => seen.length > 0,
    );
    const [{ kind, node, nodeid, desc } = {}, ...more] = told();
    assert.deepEqual(
      { kind, node, nodeid, desc },
      {
        ...{ kind: 'node', node: 'three', nodeid: '3', desc: 'lost' },
      },
    );
    assert.deepEqual(more, []);
  }
}
