/** Tests the faults that real programs do not produce on demand. See also test/system/hosts/guests. */
import type { AgentContext, HostSystem } from '@holdfast/agent';
import { createAgentTestHost, type TestHostAnswer } from '@holdfast/agent/test-host';
import { drbdYieldPath } from '@holdfast/drbd';
import t from 'tap';
import { agent } from '#src/index.js';

const PARAMETERS = {
  config: '/till.xml',
  volume: 'till',
  CRM_meta_interval: '10000',
  CRM_meta_migrate_source: 'haone',
  CRM_meta_migrate_target: 'hatwo',
};
const DOMAIN = `<domain><name>till</name><memory>1</memory><os firmware='efi'/><devices>
  <disk><source dev='/dev/drbd0'><slices><slice/></slices></source></disk></devices></domain>`;
const RESOURCE = `resource till { device minor 0; disk /dev/a;
  on haone { address ipv4 10.0.0.1:7788; } on hatwo { address ipv4 10.0.0.2:7788; } }`;
const KEY = 'ssh-ed25519 AAAA';
const CONNECTED = 'cs:Connected ro:Primary/Primary ds:UpToDate/UpToDate C r-----';
const SUSPENDED = 'cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C s-----';
const FAILURE = { code: 1, stderr: 'error: lost' };
const COMPLETE = { 'query-migrate': '{"return":{"status":"completed","downtime":5}}' };
const HEALTHY = { isRunning: true, isKillable: true, drbd: CONNECTED, state: 'running (booted)' };

type Machine = typeof HEALTHY;
type Responses = Readonly<Record<string, TestHostAnswer>>;

function respond(machine: Machine, responses: Responses, line: string): TestHostAnswer {
  const all: Responses = {
    'drbdadm dump': RESOURCE,
    'drbdsetup status': { code: 1 },
    'uname -n': 'haone',
    '/proc/drbd': `version: 8.4.11\n 0: ${machine.drbd}\n    ns:0 oos:0\n`,
    'to 10.0.0.1': 'eth0',
    'peers.json': JSON.stringify([
      { node: 'hatwo', user: 'root', port: 22, hostKeys: [KEY], publicKey: KEY },
    ]),
    domstate: machine.state,
    dumpxml: DOMAIN,
    'query-migrate': '{"return":{"status":"cancelled"}}',
    ...responses,
  };
  const response = Object.entries(all).find(([key]) => line.includes(key))?.[1];
  if (response === undefined && line.endsWith('VirtualDomain migrate_to'))
    machine.isRunning = false;
  return response;
}

function setUp(changes: Partial<Machine>, responses: Responses = {}) {
  const machine = { ...HEALTHY, ...changes };
  const host = createAgentTestHost({
    run: (words) => respond(machine, responses, words.join(' ')),
  });
  host.fileTexts.set(PARAMETERS.config, DOMAIN);
  const files: Readonly<Record<string, string>> = {
    '/run/libvirt/qemu/till.pid': '50',
    '/proc/50/stat': `50 (qemu) S${' 0'.repeat(20)}`,
    '/proc/50/cmdline': 'qemu\0-name\0guest=till,debug-threads=on',
  };
  const system: HostSystem = {
    pid: 1,
    list: () => [],
    read: (path) => (machine.isRunning ? files[path] : undefined),
    readLink: () => undefined,
    realPath: (path) => Promise.resolve(path),
    stat: () => Promise.resolve({ size: 0, mtimeMs: 0 }),
  };
  const signal = (): Promise<boolean> => {
    machine.isRunning &&= !machine.isKillable;
    return Promise.resolve(true);
  };
  const perform = async (task: string, more: Partial<AgentContext> = {}): Promise<string> => {
    const context = { ...host, system, processes: { ...host.processes, signal }, ...more };
    const {
      code,
      reason,
      warnings = [],
    } = await agent.perform({ task, resource: 'till', parameters: PARAMETERS }, context);
    return `${code}: ${reason}${warnings.map((each) => each.code).join()}`;
  };
  const hasRun = (text: string): boolean => host.commands.some((each) => each.includes(text));
  return { machine, host, perform, hasRun };
}

void t.test("a guest's memory travels through the SSH connection by default", async (t) => {
  const { host, perform } = setUp({});
  const environments: string[] = [];
  const run: AgentContext['run'] = (words, options) => {
    if (words.includes('migrate_to')) environments.push(JSON.stringify([words, options?.env]));
    return host.run(words);
  };
  await perform('migrate_to', { run });
  t.matchOnly(environments, [/^(?!.*tcp:).*--tunnelled/]);
});

void t.test('monitor', async (t) => {
  const attached = (device: string): Responses => ({
    dumpxml: DOMAIN.replace('</devices>', `${device}$&`),
  });
  const frozen = { domblkerror: FAILURE, domcontrol: 'occupied (21.5s)' };
  const rows: readonly (readonly [Partial<Machine>, Responses, RegExp])[] = [
    [{}, {}, /^0: $/],
    [{ isRunning: false }, {}, /^7/],
    [{ state: 'paused (I/O error)' }, {}, /^1.*I\/O error/],
    [{ state: 'crashed (panicked)' }, {}, /^1/],
    [{ state: 'paused (user)' }, {}, /^0: guest-paused/],
    [{}, { domstate: FAILURE }, /^0: libvirt-unavailable,monitor-unknown/],
    [{ state: 'a state of a later libvirt' }, {}, /^0: .*monitor-unknown/],
    [{}, { dumpxml: DOMAIN.replace('<slice/>', '') }, /^1.*does not use the volume/],
    [{}, attached('<disk/>'), /^0: guest-local-disk$/],
    [{ state: 'paused (user)' }, attached('<disk/>'), /^0: guest-paused,guest-local-disk$/],
    [{}, attached("<hostdev type='usb'/>"), /^0: guest-live-change$/],
    [{}, { domblkerror: FAILURE }, /^0: monitor-unknown/],
    [{}, frozen, /^1: QEMU does not respond/],
    [{ drbd: SUSPENDED }, frozen, /^0/],
    [{}, { 'state claim': FAILURE }, /^0: guest-state-unsaved/],
  ];
  for (const [machine, responses, expected] of rows)
    t.match(await setUp(machine, responses).perform('monitor'), expected);
});

void t.test('a guest never starts without its state', async (t) => {
  const { perform, hasRun } = setUp({ isRunning: false }, { 'state restore': FAILURE });
  t.match(await perform('start'), /^1: cannot restore/);
  t.notOk(hasRun('VirtualDomain'));
});

void t.test('a stop on a suspended volume neither waits nor writes', async (t) => {
  const { machine, host, perform, hasRun } = setUp({});
  await perform('monitor');
  machine.drbd = SUSPENDED;
  t.equal(await perform('stop'), '0: ');
  t.same([machine.isRunning, host.now(), hasRun('state save')], [false, 0, false]);
  machine.drbd = CONNECTED;
  await perform('start');
  t.ok(hasRun('state save'), 'the next start saves first');
  t.match(await setUp({ isKillable: false }).perform('stop'), /^1.*after SIGKILL/);
});

void t.test('only the node that has the guest saves its state', async (t) => {
  const rows = [
    [{}, 'migrate_from', true],
    [{}, 'migrate_to', false],
    [{ state: 'paused (migrating)' }, 'monitor', false],
  ] as const;
  for (const [changes, task, isSaved] of rows) {
    const { host, perform, hasRun } = setUp(changes);
    t.same([await perform(task), await perform('stop')], ['0: ', '0: ']);
    t.equal(hasRun('state save'), isSaved, task);
    t.equal(host.fileTexts.has(drbdYieldPath('till')), task === 'migrate_to');
  }
});

void t.test(
  'after a failed migration, the guest continues only if it cannot have run twice',
  async (t) => {
    const rows: readonly (readonly [Responses, boolean])[] = [
      [{}, true],
      [
        {
          ...COMPLETE,
          'VirtualDomain migrate_to': {
            code: 1,
            stderr: 'error: closed\nqemu: load of migration failed: lost',
          },
        },
        true,
      ],
      [COMPLETE, false],
      [{ 'query-migrate': FAILURE }, false],
    ];
    for (const [responses, continues] of rows) {
      const { machine, perform } = setUp({}, { 'VirtualDomain migrate_to': FAILURE, ...responses });
      t.match(await perform('migrate_to'), continues ? /^75.*lost/ : /^1.*destroyed/);
      t.equal(machine.isRunning, continues);
    }
  },
);

void t.test('a migration needs two connected primaries throughout', async (t) => {
  t.match(
    await setUp({ drbd: CONNECTED.replace('/Primary', '/Secondary') }).perform('migrate_to'),
    /^75.*not primary on both/,
  );
  const { machine, host, perform } = setUp({}, { 'VirtualDomain migrate_to': FAILURE });
  const markers: boolean[] = [];
  const jobs: (() => void)[] = [];
  const run: AgentContext['run'] = async (words) => {
    if (words.includes('domjobabort') || words.includes('migrate_to'))
      markers.push(host.fileTexts.has(drbdYieldPath('till')));
    if (words.includes('domjobabort')) jobs.pop()?.();
    if (words.includes('migrate_to')) {
      machine.drbd = SUSPENDED;
      await new Promise<void>((resolve) => jobs.push(resolve));
    }
    return host.run(words);
  };
  t.match(await perform('migrate_to', { run }), /^75.*not both connected/);
  t.same(markers, [true, true], 'the source yields until the job has been judged');
  t.notOk(host.fileTexts.has(drbdYieldPath('till')));
});

/** The guest obeys a request to shut down. `stop` returns how it has ended, and whether its state was saved. */
function setUpStop(changes: Partial<Machine>, responses: Responses = {}) {
  const site = setUp(changes, responses);
  const { machine, host, perform, hasRun } = site;
  const stop = async (onQuery = (): void => undefined): Promise<string> => {
    const run: AgentContext['run'] = async (words) => {
      const ran = await host.run(words);
      if (words.includes('domstate')) onQuery();
      if (words.join(' ').endsWith('VirtualDomain stop')) machine.isRunning = false;
      return ran;
    };
    await perform('stop', { run });
    const end = hasRun('VirtualDomain stop') ? 'shut down' : 'destroyed';
    return `${end}, ${hasRun('state save') ? 'saved' : 'discarded'}`;
  };
  /** Leaves what a migrate_to leaves if it is canceled while its job runs. */
  const interruptMigration = async (): Promise<void> => {
    const controller = new AbortController();
    const run: AgentContext['run'] = (words) => {
      if (words.includes('migrate_to')) controller.abort();
      return host.run(words);
    };
    await perform('migrate_to', { run, signal: controller.signal });
  };
  return { ...site, stop, interruptMigration };
}

void t.test('a stop on the target that precedes migrate_from', async (t) => {
  const target = (changes: Partial<Machine>) => {
    const site = setUpStop(changes);
    site.host.fileTexts.set(drbdYieldPath('till'), '');
    return site;
  };
  const arrived = target({ state: 'running (migrated)' });
  t.equal(await arrived.stop(), 'shut down, saved');
  t.notOk(arrived.host.fileTexts.has(drbdYieldPath('till')), 'the node no longer yields');
  t.equal(await target({ state: 'paused (user)' }).stop(), 'shut down, saved');
  const state = 'paused (migrating)';
  const late = target({ state });
  t.equal(await late.stop(() => (late.machine.state = 'running (migrated)')), 'shut down, saved');
  t.equal(await target({ state }).stop(), 'destroyed, discarded');
  const orphaned = target({ state, drbd: SUSPENDED.replace('s-----', 'r-----') });
  t.same([await orphaned.stop(), orphaned.host.now()], ['destroyed, discarded', 0]);
});

void t.test('a stop on the source of an interrupted migration', async (t) => {
  const rows: readonly (readonly [Responses, string])[] = [
    [{}, 'shut down, saved'],
    [COMPLETE, 'destroyed, discarded'],
    [{ 'query-migrate': FAILURE }, 'destroyed, discarded'],
  ];
  for (const [responses, expected] of rows) {
    const source = setUpStop({}, { 'VirtualDomain migrate_to': FAILURE, ...responses });
    await source.interruptMigration();
    t.ok(source.machine.isRunning);
    // The volume's agent removes the marker after the demotion of the peer, or after a long suspension.
    source.host.fileTexts.delete(drbdYieldPath('till'));
    t.equal(await source.stop(), expected);
  }
  const left = setUpStop({}, { 'VirtualDomain migrate_to': FAILURE });
  await left.interruptMigration();
  left.machine.isRunning = false;
  left.host.fileTexts.delete(drbdYieldPath('till'));
  t.match(await left.stop(), /discarded/, 'the files of a guest that has left are outdated');
});
