/** Secrets stored in files, and parameters that change while a resource is running: rows 22 to 26. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { md5 } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode } from './node.ts';
import type { AgentCall } from './recording-agent.ts';

const MONITOR = { name: 'monitor', interval: '10s' };

export const ROWS: readonly Row[] = [
  { number: 22, name: 'a secret is passed only to the agent', run: () => withNode(secret) },
  { number: 23, name: 'only a stop runs if a secret is missing', run: () => withNode(noSecret) },
  {
    number: 24,
    name: 'a resource is stopped with the parameters with which it was started',
    run: () => withNode(changed),
  },
  { number: 25, name: 'a reload applies a changed parameter', run: () => withNode(reloaded) },
  { number: 26, name: "the agent's metadata is invalid", run: () => withNode(broken) },
];

/** Writes a secret as `cibsecret` does, and returns the path of the file that contains it. */
function writeSecret(root: string, id: string): string {
  const path = join(root, 'var/lib/pacemaker/lrm/secrets', id, 'password');
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, 'open sesame\n');
  writeFileSync(`${path}.sign`, `${md5('open sesame')}\n`);
  return path;
}

async function secret({ root, configure, result, calls, log, client }: OneNode): Promise<void> {
  writeSecret(root, 'vault');
  const says = 'echo "ocf-exit-reason:refused: $OCF_RESKEY_password" >&2; exit 1';
  await configure('vault', primitive('vault', { password: 'lrm://', on_start: says }));
  const start = await result('vault', 'last_failure_0', 'start');
  assert.equal(calls('vault', 'start')[0]?.env['OCF_RESKEY_password'], 'open sesame');
  assert.equal(start['exit-reason'], 'refused: ******');
  const cib = await client.call('cib.query', {});
  assert.ok(cib.ok && !cib.value.xml.includes('sesame') && !log().includes('sesame'));
  assert.ok(!readFileSync(join(root, 'run/holdfast/operations'), 'utf8').includes('sesame'));
  const escaped = says.replace('&', '&amp;').replace('>', '&gt;').replaceAll('"', '&quot;');
  const hashed = ` <parameters on_start="${escaped}" password="lrm://"/>\n`;
  assert.equal(start['op-digest'], md5(hashed), 'a new secret restarts nothing');
}

async function noSecret({ root, configure, result, calls }: OneNode): Promise<void> {
  await configure('unread', primitive('unread', { password: 'lrm://' }));
  const probe = await result('unread', 'last_failure_0');
  assert.equal(probe['rc-code'], '2');
  assert.match(probe['exit-reason'] ?? '', /^Unable to load CIB secrets: .*unread\/password/);
  assert.equal(calls('unread').length, 0);

  const path = writeSecret(root, 'lost');
  const parameters = { password: 'lrm://' };
  await configure('lost', primitive('lost', parameters));
  await result('lost', 'last_0', 'start');
  rmSync(path);
  await configure('lost', primitive('lost', parameters, { meta: { 'target-role': 'Stopped' } }));
  await result('lost', 'last_0', 'stop');
  assert.deepEqual(
    calls('lost').map(({ action, env }) => `${action} ${env['OCF_RESKEY_password'] ?? ''}`),
    ['monitor open sesame', 'start open sesame', 'stop lrm://'],
  );
}

async function changed({ configure, result, calls }: OneNode): Promise<void> {
  await configure('moved', primitive('moved', { p1: 'old' }));
  const first = await result('moved', 'last_0', 'start');
  await configure('moved', primitive('moved', { p1: 'new' }));
  await eventuallyValue(
    'it starts with the new parameters',
    () => result('moved', 'last_0', 'start'),
    (last) => last['op-digest'] !== first['op-digest'],
  );
  const own = calls('moved').filter(({ action }) => action !== 'monitor');
  assert.deepEqual(
    own.map(({ action, env }) => `${action} ${env['OCF_RESKEY_p1'] ?? ''}`),
    ['start old', 'stop old', 'start new'],
  );
}

async function reloaded({ configure, result, calls }: OneNode): Promise<void> {
  const configureBoth = async (p1: string, p2: string): Promise<void> => {
    await configure('soft', primitive('soft', { p1, p2 }, { ops: [[MONITOR]] }));
    const digest = md5(` <parameters p1="${p1}" p2="${p2}"/>\n`);
    await eventually(`it runs with ${p1} and ${p2}`, async () => {
      const { 'op-digest': known } = await result('soft', 'last_0', 'start');
      return known === digest || known;
    });
  };
  await configureBoth('a', 'a');
  const start = await result('soft', 'last_0', 'start');
  assert.deepEqual((start['op-force-restart'] ?? '').trim().split(' ').sort(), ['p1', 'password']);
  await configureBoth('a', 'b');
  const isMonitored = ({ env }: AgentCall): boolean =>
    env['OCF_RESKEY_CRM_meta_interval'] !== undefined && env['OCF_RESKEY_p2'] === 'b';
  await eventuallyValue(
    'its monitor has the new one, too',
    () => calls('soft', 'monitor'),
    (seen) => seen.some(isMonitored),
  );
  await configureBoth('b', 'b');
  const own = calls('soft').filter(({ action }) => !/^(monitor|meta-data)$/.test(action));
  assert.deepEqual(
    own.map(
      ({ action, env }) => `${action} ${env['OCF_RESKEY_p1'] ?? ''}${env['OCF_RESKEY_p2'] ?? ''}`,
    ),
    ['start aa', 'reload-agent ab', 'stop ab', 'start bb'],
  );
}

async function broken({ root, configure, result }: OneNode): Promise<void> {
  const path = join(root, 'usr/lib/ocf/resource.d/test/broken');
  const script = 'case $1 in meta-data) echo "<resource-agent><oops";; monitor) exit 7;; esac';
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const agent = 'class="ocf" provider="test" type="broken"';
  await configure('broken', primitive('broken', {}, { agent }));
  const start = await result('broken', 'last_0', 'start');
  assert.equal(start['rc-code'], '0');
  assert.deepEqual(
    Object.keys(start).filter((name) => /^op-(force|restart|secure)/.test(name)),
    [],
  );
}
