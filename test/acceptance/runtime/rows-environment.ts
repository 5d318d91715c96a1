/** The environment and process attributes of an OCF agent: rows 1 to 4, 27. */
import assert from 'node:assert/strict';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode, withOwnNode } from './node.ts';
import type { AgentCall } from './recording-agent.ts';

export const ROWS: readonly Row[] = [
  {
    number: 1,
    name: 'a start receives exactly the expected environment',
    run: () => withNode(environment),
  },
  { number: 2, name: 'a monitor receives its interval and depth', run: () => withNode(monitor) },
  {
    number: 3,
    name: 'notifications arrive in order and contain every list',
    run: () => withOwnNode(notify),
  },
  { number: 4, name: 'the process attributes of an agent', run: () => withNode(processOf) },
  { number: 27, name: 'metadata is read without privileges', run: () => withNode(metadata) },
];

/** Environment variables that are set in every call of the recording agent. */
const ALWAYS = {
  OCF_EXIT_REASON_PREFIX: 'ocf-exit-reason:',
  OCF_RA_VERSION_MAJOR: '1',
  OCF_RA_VERSION_MINOR: '1',
  OCF_RESKEY_CRM_meta_on_node: 'haone',
  OCF_RESKEY_CRM_meta_on_node_uuid: '1',
  OCF_RESKEY_CRM_meta_timeout: '20000',
  OCF_RESKEY_crm_feature_set: '3.19.0',
  OCF_RESOURCE_PROVIDER: 'test',
  OCF_RESOURCE_TYPE: 'rec',
  OCF_ROOT: '/usr/lib/ocf',
};

const NO_CALL: AgentCall = { action: '', process: {}, env: {} };

type Values = Readonly<Record<string, string>>;

/** Returns the `OCF_*` variables of a call, without those inherited from the daemon's environment. */
function ofAgent({ env }: AgentCall): Values {
  return Object.fromEntries(Object.entries(env).filter(([name]) => name.startsWith('OCF_')));
}

async function environment({ configure, result, calls }: OneNode): Promise<void> {
  await configure('env', primitive('env', { p1: 'one', p2: 'two words' }));
  await result('env', 'last_0', 'start');
  const [start, ...more] = calls('env', 'start');
  assert.ok(start !== undefined && more.length === 0);
  assert.deepEqual(ofAgent(start), {
    ...ALWAYS,
    OCF_RESKEY_p1: 'one',
    OCF_RESKEY_p2: 'two words',
    OCF_RESOURCE_INSTANCE: 'env',
  });
  assert.equal(start.process['arguments'], 'start');
}

async function monitor({ configure, result, calls }: OneNode): Promise<void> {
  const op = { name: 'monitor', interval: '10s', timeout: '15s' };
  await configure('deep', primitive('deep', {}, { ops: [[op, { OCF_CHECK_LEVEL: '10' }]] }));
  await result('deep', 'monitor_10000');
  const [probe, recurring] = calls('deep', 'monitor');
  assert.ok(probe !== undefined && recurring !== undefined);
  const always = { ...ALWAYS, OCF_RESKEY_CRM_meta_timeout: '15000', OCF_RESOURCE_INSTANCE: 'deep' };
  assert.deepEqual(ofAgent(probe), always, 'a probe has the time of the monitor');
  assert.deepEqual(ofAgent(recurring), {
    ...always,
    OCF_CHECK_LEVEL: '10',
    OCF_RESKEY_CRM_meta_interval: '10000',
    OCF_RESKEY_CRM_meta_name: 'monitor',
  });
}

/** Checks the calls on one node only, because those on another node would differ only in the node name. */
async function notify({ client, configure, result, calls }: OneNode): Promise<void> {
  const score = { name: 'master-told', value: '5', lifetime: 'reboot', user: 'test' } as const;
  await client.call('node.attribute', { node: 'haone', ...score });
  const op = { name: 'monitor', interval: '11s', role: 'Promoted' };
  const promotable = primitive('told', {}, { ops: [[op]] });
  const meta = ['promotable', 'notify'].map(
    (name) => `<nvpair id="told-clone-${name}" name="${name}" value="true"/>`,
  );
  const set = `<meta_attributes id="told-clone-meta">${meta.join('')}</meta_attributes>`;
  await configure('told-clone', `<clone id="told-clone">${set}${promotable}</clone>`);
  await result('told', 'monitor_11000');
  const told = (): readonly AgentCall[] =>
    calls('told').filter(({ action }) => action !== 'meta-data');
  await eventuallyValue(
    'every instance is notified of the promotion',
    () => told(),
    (seen) => seen.length >= 7,
  );
  const all = told();
  assert.deepEqual(all.map(describe), [
    'monitor',
    'start',
    'notify post start',
    'notify pre promote',
    'promote',
    'notify post promote',
    'monitor 11000',
  ]);
  const promote = ofAgent(all[4] ?? NO_CALL);
  const list = (name: string): string | undefined => promote[`OCF_RESKEY_CRM_meta_notify_${name}`];
  for (const kind of ['resource', 'uname']) {
    assert.equal(list(`master_${kind}`), list(`promoted_${kind}`));
    assert.equal(list(`slave_${kind}`), list(`unpromoted_${kind}`));
    assert.equal(list(`stop_${kind}`), ' ', 'an empty list is one blank');
  }
  assert.equal(list('promote_resource'), 'told:0');
  assert.equal(list('promote_uname'), 'haone');
  assert.equal(promote['OCF_RESOURCE_INSTANCE'], 'told');
  assert.equal(promote['OCF_RESKEY_CRM_meta_master_max'], '1');
}

function describe({ action, env }: AgentCall): string {
  const meta = (name: string): string | undefined => env[`OCF_RESKEY_CRM_meta_${name}`];
  const more = [meta('notify_type'), meta('notify_operation'), meta('interval')];
  return [action, ...more.filter((word) => word !== undefined)].join(' ');
}

async function processOf({ root, configure, result, calls }: OneNode): Promise<void> {
  await configure('alone', primitive('alone'));
  await result('alone', 'last_0', 'start');
  const { process: facts } = calls('alone', 'start')[0] ?? NO_CALL;
  assert.equal(facts['pgid'], facts['pid'], 'it leads a process group');
  assert.equal(facts['umask'], '0026');
  assert.equal(facts['cwd'], `${root}/var/lib/holdfast/cores`);
  assert.equal(facts['stdin'], '/dev/null');
  assert.equal(facts['nice'], '0');
  assert.equal(facts['uid'], String(process.getuid?.()));
  // Descriptors from 10 up belong to the shell.
  const files = (facts['fds'] ?? '').split(' ').filter((fd) => !/^(1[01]|255)?$/.test(fd));
  assert.deepEqual(files, ['0', '1', '2']);
}

async function metadata({ client, calls }: OneNode): Promise<void> {
  const answer = await client.call('agent.metadata', { agent: 'ocf:test:rec' });
  assert.ok(answer.ok && answer.value.xml.includes('Recording agent'));
  const [call] = calls('none', 'meta-data');
  assert.ok(call !== undefined);
  assert.notEqual(call.process['uid'], '0', 'as hacluster');
  assert.deepEqual(
    Object.keys(call.env).filter((name) => name.startsWith('OCF_RES')),
    [],
  );
}
