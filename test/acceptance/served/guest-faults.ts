/** The faults and planned operations of a virtual machine. */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import { guestBoots, guestOutput } from '@holdfast/harness/guests.js';
import { cutPower } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { RECOVERY_WAIT } from './client.ts';
import { type Fault, faultsOf, onEitherNode, type Scene } from './faults.ts';
import { SERVICE_URL } from './setup/application.ts';
import { rehearse } from './setup/steps.ts';
import { GUEST, VM } from './setup/vm.ts';

type GuestFault = Fault & {
  /** How often the guest boots again. Any number is accepted if this is undefined. */
  readonly restarts?: number | undefined;
  readonly forbidsFencing?: boolean;
};

const LIVE = { restarts: 0, forbidsFencing: true };
const RESTARTED = { restarts: 1, forbidsFencing: true };

const OUTCOMES: Readonly<Record<string, Partial<GuestFault>>> = {
  'power loss, active node': { restarts: 1 },
  'power loss, standby node': { restarts: 0 },
  'hang, active node': { restarts: 1 },
  'hang, standby node': { restarts: 0 },
  'reboot, active node': LIVE,
  'reboot, standby node': LIVE,
  'client cable, active node': LIVE,
  'client cable, standby node': LIVE,
  'ring cable, standby node': { restarts: 0 },
  'power loss during a migration, standby node': { restarts: 0 },
};

const OWN_FAULTS: readonly GuestFault[] = [
  {
    name: 'ten moves',
    ...LIVE,
    forbidsAlarm: true,
    inject: async ({ active, standby }) => {
      for (let move = 0; move < 10; move += 1) await moveGuest(move % 2 === 0 ? standby : active);
    },
  },
  {
    name: 'standby',
    ...LIVE,
    inject: async ({ active, standby }) => {
      await active.must(`crm --wait node standby ${active.name}`);
      await assertRunsOn(standby);
      await active.must(`crm --wait node online ${active.name}`);
    },
  },
  { name: 'rehearsal', restarts: 0, inject: ({ hosts }) => rehearse(hosts) },
  {
    name: 'migration that cannot finish',
    ...LIVE,
    forbidsRecovery: true,
    inject: async (scene) => {
      await startEndlessMigration(scene);
      await scene.standby.until(`sleep 2; drbdsetup status ${GUEST}`, /^\S+ role:Secondary/);
      assert.match((await scene.active.crm('status')).out, /migrat/);
    },
  },
  {
    name: 'restart of a deaf guest',
    ...RESTARTED,
    inject: async (scene) => {
      await makeGuest(scene, 'deaf');
      await scene.active.must(`crm --wait resource restart ${GUEST}`);
    },
  },
  { name: 'frozen guest', ...RESTARTED, inject: (scene) => makeGuest(scene, 'frozen') },
  { name: 'erroring guest', ...RESTARTED, inject: (scene) => makeGuest(scene, 'erroring') },
  {
    name: 'crashed libvirtd, active node',
    ...LIVE,
    inject: ({ active }) => active.must('systemctl kill --kill-whom main -s KILL libvirtd'),
  },
  ...onEitherNode('power loss during a migration', async (host, scene) => {
    await startEndlessMigration(scene);
    await cutPower(scene.hosts, host);
  }),
  ...onEitherNode('power loss at the end of a migration', async (host, scene) => {
    const { hosts, standby } = scene;
    const size = guestOutput(hosts, standby, GUEST).length;
    standby.start(`crm resource move ${GUEST} ${standby.name} &>/dev/null`);
    const hasArrived = (): boolean => guestOutput(hosts, standby, GUEST).length > size;
    await eventually('the guest runs on the target', hasArrived, {
      ...RECOVERY_WAIT,
      intervalMs: 20,
    });
    await cutPower(hosts, host);
  }),
  ...onEitherNode('ring cable during a migration', async (host, scene) => {
    await startEndlessMigration(scene);
    await host.cut();
  }),
];

/** A guest cannot see the file that makes an application respond with errors. */
export const GUEST_FAULTS: readonly Fault[] = [
  ...faultsOf(VM).filter(({ name }) => !name.includes('erroring')),
  ...OWN_FAULTS,
].map((fault) => ({
  ...fault,
  verify: (scene) => verifyGuest(scene, { ...fault, ...OUTCOMES[fault.name] }),
}));

/** Returns when the cluster has finished the move. */
export async function moveGuest(target: SystemdHost): Promise<void> {
  await target.must(`crm --wait resource move ${GUEST} ${target.name}
    crm --wait resource clear ${GUEST}`);
  await assertRunsOn(target);
}

async function assertRunsOn(host: SystemdHost): Promise<void> {
  assert.match(await host.must(`virsh domstate ${GUEST}`), /^running/);
}

async function verifyGuest({ hosts }: Scene, fault: GuestFault): Promise<void> {
  for (const host of hosts.all)
    assert.ok(!guestOutput(hosts, host, GUEST).includes('X'), 'the guest has run twice');
  const restarts = guestBoots(hosts, GUEST) - 1;
  assert.equal(restarts, fault.restarts ?? restarts, `restarts of the guest: ${restarts}`);
  if (fault.forbidsFencing === true) assert.deepEqual(await hosts.fencings(), []);
  for (const { out } of await hosts.each((host) => host.run(`drbdsetup show ${GUEST}`)))
    assert.doesNotMatch(out, /allow-two-primaries/);
}

function makeGuest(
  { hosts }: Scene,
  state: 'busy' | 'deaf' | 'erroring' | 'frozen',
): Promise<string> {
  return hosts.client.must(`curl --noproxy '*' -fsS -m 30 -X PUT ${SERVICE_URL}/${state}`);
}

/** The guest changes its memory faster than it is copied. */
async function startEndlessMigration(scene: Scene): Promise<void> {
  const { active, standby } = scene;
  await makeGuest(scene, 'busy');
  await active.must(`crm --wait resource param ${GUEST} set migration_speed 1`);
  active.start(`crm resource move ${GUEST} ${standby.name} &>/dev/null`);
  await active.until(`sleep 1; virsh domjobinfo ${GUEST}`, /Memory processed/);
}
