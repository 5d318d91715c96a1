/**
 * Fails over real Dqlite on a volume. DRBD's commands are mocks, and a shared directory replaces the replicated disk,
 * so a power cut kills Dqlite but does not discard unflushed writes.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { type Machines, otherMachine, withMachines } from '@holdfast/harness/machines.js';
import t from 'tap';
import { homeOf } from '../agents/life.ts';
import { writeThroughFaults } from './pair-client.ts';

const PROGRAMS = '/mnt/test/harness/scripts/mock-drbd-directory';
const SERVICE = { kind: 'dqlite', address: '10.78.0.121:8080' } as const;
const KEYS_PER_PHASE = 100;

/** Dqlite stores its own address with the data, so that address must be valid on both nodes. */
const CONFIGURATION = `primitive disk ocf:holdfast:volume params drbd_resource=r0 op stop timeout=100s op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted
clone disks disk meta promotable=true notify=true
primitive data ocf:holdfast:filesystem params device=/media/drbd/disk directory=/srv/drbd0 fstype=none options=bind op stop timeout=60s op monitor interval=2s
primitive dqlite ocf:holdfast:service params command="dqlite-demo --api 0.0.0.0:8080 --db 127.0.0.1:9001 --dir /srv/drbd0" op monitor interval=2s
primitive address ocf:holdfast:address params ip=10.78.0.121 op monitor interval=2s
group database data dqlite address
colocation database-with-disk inf: database disks:Promoted
order disk-before-database Mandatory: disks:promote database:start
rsc_defaults resource-stickiness=100`;

const skip = missing({ root: true, packages: ['iproute2', 'go-dqlite'] });

void t.test('Dqlite loses no acknowledged key in a move and a power cut', { skip }, async (t) => {
  const act = async (machines: Machines): Promise<void> => {
    mkdirSync(join(machines.disk('haone'), '../media/drbd/disk'), { recursive: true });
    await machines.configure(CONFIGURATION);
    await machines.settled();
    const first = await homeOf(machines, 'dqlite');
    const { acknowledged, lost } = await writeThroughFaults(machines, SERVICE, async (writes) => {
      await writes.untilWritten(KEYS_PER_PHASE);
      await machines.must(first, `crm resource move database ${otherMachine(first)}`);
      await machines.settled();
      await machines.must(first, 'crm resource clear database');
      await writes.untilWritten(KEYS_PER_PHASE);
      t.equal(await homeOf(machines, 'dqlite'), otherMachine(first));
      await machines.cutPower(otherMachine(first));
      await machines.settled();
      await writes.untilWritten(KEYS_PER_PHASE);
      t.equal(await homeOf(machines, 'dqlite'), first);
    });
    t.same(lost, [], `all ${acknowledged} acknowledged keys are present`);
  };
  await withMachines(act, { programs: PROGRAMS });
});
