/** Tests when the daemon has the volume agent guard a volume of ocf:linbit:drbd. */
import { setImmediate } from 'node:timers/promises';
import { type CallId, OCF } from '@holdfast/base';
import { configuredVolumes } from '@holdfast/cib';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { ResourceWarningRecord } from '@holdfast/ipc';
import { settledCluster } from '@holdfast/readiness/test/support/settled.js';
import t from 'tap';
import { type ConfiguredVolume, VolumeGuard } from '#src/members/volume-guard.js';
import { HeldOperations } from '#src/node/held-operations.js';

const NOTHING = { settings: false, handlers: false };

function node(...more: readonly string[]) {
  const { configuration } = settledCluster(
    ['n1', 'n2'],
    [
      'primitive disk ocf:linbit:drbd params drbd_resource=r0 drbdconf=/etc/own.conf',
      'clone disks disk meta promotable=true',
      ...more,
    ],
  ).cib;
  const volume = configuredVolumes(configuration)[0] as ConfiguredVolume;
  const runs: Operation['parameters'][] = [];
  const state = { rc: 0, names: ['n2'], warnings: [] as ResourceWarningRecord[] };
  const guard = new VolumeGuard({
    runDirectly: ({ parameters }) => {
      runs.push(parameters);
      return Promise.resolve({ rc: state.rc } as OperationResult);
    },
    read: () => ({ node: 'n1', configuration }),
    readPeers: () => state,
  });
  const prepare = (task: string) =>
    guard.prepare({ resource: 'disk', agent: volume.agent, task } as Operation);
  return { guard, volume, runs, state, prepare };
}

void t.test('a start waits for the settings, and a guarded promotion for nothing', async (t) => {
  const { guard, volume, runs, prepare } = node();
  t.equal(prepare('stop'), undefined);
  t.equal(await prepare('start'), undefined);
  await guard.tend(volume, NOTHING);
  t.equal(prepare('promote'), undefined);
  t.matchOnly(
    runs.map((each) => [each['CRM_meta_guard'], each['CRM_meta_drbdconf']]),
    [['start', '/etc/own.conf']],
  );
});

void t.test('only a refusal by the agent prevents a promotion', async (t) => {
  const { state, prepare } = node();
  state.rc = OCF.error;
  t.equal(await prepare('promote'), undefined);
  state.rc = OCF.noPrivilege;
  t.match(await prepare('promote'), { rc: OCF.error });
});

void t.test('an unguarded peer is remembered while it is absent', async (t) => {
  const { guard, volume, runs, state, prepare } = node();
  state.warnings = [
    { node: 'n2', resource: 'disk', code: 'unsafe-configuration', message: '', sinceMs: 0 },
  ];
  await guard.tend(volume, NOTHING);
  Object.assign(state, { names: [], warnings: [] });
  await prepare('promote');
  t.match(runs, [{ CRM_meta_unguarded_peer: 'n2' }]);
  state.names = ['n2'];
  t.equal(prepare('promote'), undefined);
});

void t.test('a running volume is changed only while the cluster manages it', async (t) => {
  for (const [count, ...lines] of [
    [1],
    [0, 'property maintenance-mode=true'],
    [0, 'rsc_defaults is-managed=false'],
    [0, 'node 1: n1 attributes maintenance=on'],
  ] as const) {
    const { guard, volume, runs } = node(...lines);
    await guard.tend(volume, { ...NOTHING, settings: true });
    t.equal(runs.length, count, lines.join());
  }
});

void t.test('a held operation that is killed has one result, and never runs', async (t) => {
  const events: string[] = [];
  const held = new HeldOperations(({ kind }) => void events.push(kind));
  const call = 1 as CallId;
  held.start(call, Promise.resolve(undefined), () => void events.push('run'));
  t.same([held.kill(call), held.kill(call)], [true, false]);
  await setImmediate();
  t.same(events, ['exited']);
});
