/** Runs the inputs that caused trouble for users, and that need a daemon, on a cluster of one node. */
import { chmodSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { FAULTS, GOLDEN, missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import t, { type Test } from 'tap';

const LIBEXEC = join(GOLDEN, '../../libexec');
const options = {
  skip: missing({
    packages: ['resource-agents', 'pacemaker-resource-agents'],
  }),
  timeout: 300_000,
};

async function startNode(test: Test): Promise<TestNode> {
  const cluster = clusterFor(test, { names: ['haone'] });
  await cluster.start();
  return cluster.node('haone');
}

/** Starts a node, and runs a script of the shell on it. Alerts are appended to the file `alerts`. */
async function nodeWith(test: Test, file: string): Promise<TestNode> {
  const node = await startNode(test);
  const alerts = node.write('alerts', '');
  // Alerts run as an unprivileged user.
  chmodSync(alerts, 0o666);
  const script = node.write(
    'alert.sh',
    `#!/bin/sh\necho "$CRM_alert_rsc $CRM_alert_task" >>${alerts}\n`,
    0o755,
  );
  const text = readFileSync(join(FAULTS, file), 'utf8')
    .replaceAll('SCRIPT', script)
    .replaceAll('STATE', join(node.root, 'state'));
  test.match(await node.crm(`-f ${node.write('input', text)}`), { code: 0 });
  return node;
}

async function untilStatus(node: TestNode, pattern: RegExp): Promise<void> {
  const read = async (): Promise<string> => (await node.crm('status')).out;
  await eventuallyValue(`the status shows ${String(pattern)}`, read, (text) => pattern.test(text));
}

void t.test('an alert is sent', options, async (t) => {
  const node = await nodeWith(t, 'alert-never-sent.crm');
  await eventually('the script is called', () => node.read('alerts').includes('d start'));
});

void t.test(
  'a member of an unmanaged group waits for what its group waits for',
  options,
  async (t) => {
    const node = await nodeWith(t, 'order-into-unmanaged-group.crm');
    await untilStatus(node, /vip\t.*Started/);
    const starts = [...node.log().matchAll(/"(a|vip) start on haone: exit code 0/g)];
    t.same(
      starts.map(([, id]) => id),
      ['a', 'vip'],
      node.log(),
    );
  },
);

void t.test('an agent that sets its promotion score is promoted', options, async (t) => {
  await untilStatus(await nodeWith(t, 'promotable-ocf-agent.crm'), /Promoted: \[ haone \]/);
});

void t.test('a slow start does not delay an unrelated recovery', options, async (t) => {
  const node = await nodeWith(t, 'slow-start-holds-recovery.crm');
  const state = join(node.root, 'state');
  await eventually('web is monitored', () => /web monitor[^"]*exit code 0/.test(node.log()));
  rmSync(state);
  await eventually('web is started again', () => existsSync(state));
  t.notMatch(node.log(), /archive start on haone: exit code/, 'archive is still starting');
});

void t.test('a stop that a resource in maintenance blocks says so', options, async (t) => {
  const node = await nodeWith(t, 'cluster-stop-member-in-maintenance.crm');
  await untilStatus(node, /app\t.*Started/);
  t.match(await node.crm('resource maintenance app on'), { code: 0 });
  const stop = node.crm('cluster stop');
  const explain = async (): Promise<string> => (await node.crm('explain stop')).out;
  await eventuallyValue(
    'explain names app',
    explain,
    (text) => /\bapp\b/.test(text) && /\bdb\b/.test(text),
  );
  await node.crm('resource maintenance app off');
  t.match(await stop, { code: 0, err: /haone has left the cluster/ });
});

void t.test("agents' calls of crm_mon and crm_attribute", options, async (t) => {
  const node = await startNode(t);
  const env = { PATH: `${LIBEXEC}:${process.env['PATH'] ?? ''}`, HOLDFAST_ROOT: node.root };
  const sh = (...words: string[]) => runProgram(['sh', ...words], { env });
  t.equal((await sh(join(FAULTS, 'crm-mon-one-node.sh'))).out, 'online\n');
  await sh(join(FAULTS, 'type-then-lifetime.sh'));
  t.equal((await sh('-c', 'crm_attribute -l reboot -N haone -n first-log -Gq')).out, '17\n');
  t.notMatch((await node.crm('configure show')).out, /first-log/);
});
