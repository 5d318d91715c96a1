/** `npm run bench -- migration`: the pause of one guest in a move by the cluster, and in a plain live migration. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { shellLine } from '@holdfast/base';
import { median } from '@holdfast/bench';
import { runTool } from '@holdfast/harness/command.js';
import { guestBoots } from '@holdfast/harness/guests.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { moveGuest } from './guest-faults.ts';
import { missingFor, withRehearsedPair } from './pair.ts';
import { type Roles, rolesOf } from './roles.ts';
import { ADDRESS, SERVICE_URL } from './setup/application.ts';
import { GUEST, VM } from './setup/vm.ts';

const ROUNDS = 5;
const RATIO_MAX = 1.2;
/** The network may find the guest only after the command has returned. */
const SETTLE_MS = 500;

const USAGE = `npm run bench -- migration [--check] [--rounds N]

  --check     exit with 1 if the ratio of the median pauses is above ${RATIO_MAX}
  --rounds N  how often each method moves the guest there and back (default: ${ROUNDS})
`;

/** Returns the longest time in milliseconds for which the guest did not respond to the client. */
async function pauseDuring({ client }: SystemdHosts, act: () => Promise<unknown>): Promise<number> {
  const program = join(import.meta.dirname, 'pause-main.js');
  const child = client.start(shellLine(process.execPath, program, ADDRESS));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  await lines.next();
  await act();
  await sleep(SETTLE_MS);
  child.stdin.end();
  return Number((await lines.next()).value);
}

async function moveByCluster(hosts: SystemdHosts, { active, standby }: Roles): Promise<number[]> {
  const move = (to: SystemdHost): Promise<number> => pauseDuring(hosts, () => moveGuest(to));
  return [await move(standby), await move(active)];
}

async function moveByHand(hosts: SystemdHosts, { active, standby }: Roles): Promise<number[]> {
  const move = (from: SystemdHost, to: SystemdHost): Promise<number> =>
    pauseDuring(hosts, () =>
      from.must(`virsh migrate --live ${GUEST} qemu+ssh://${to.name}/system`),
    );
  const allowTwoPrimaries = (value: 'yes' | 'no'): Promise<unknown> =>
    hosts.each((host) => host.must(`drbdadm net-options --allow-two-primaries=${value} ${GUEST}`));
  await standby.must('crm --wait configure property maintenance-mode=true');
  await allowTwoPrimaries('yes');
  await standby.must(`drbdadm primary ${GUEST}`);
  const pauses = [await move(active, standby), await move(standby, active)];
  await standby.must(`drbdadm secondary ${GUEST}`);
  await allowTwoPrimaries('no');
  await standby.must('crm --wait configure property maintenance-mode=false');
  return pauses;
}

function describe(pauses: readonly number[]): string {
  return `median ${median(pauses).toFixed(1)} ms of ${pauses.map(Math.round).join(', ')}`;
}

await runTool(USAGE, { '--check': 'flag', '--rounds': { from: 1, to: 100 } }, async (options) => {
  // Under User-Mode Linux, the emulator's slowness would hide the cluster's share of a pause.
  process.env['HOLDFAST_TEST_KERNELS'] ??= '0';
  const reason = missingFor(VM);
  if (reason !== false) {
    process.stderr.write(`nothing was compared: the benchmark ${reason}\n`);
    return false;
  }
  const [ours, plain]: [number[], number[]] = [[], []];
  await withRehearsedPair(VM, async (hosts) => {
    await hosts.one.until(`curl -fsS -m 2 ${SERVICE_URL}/health && crm status`, /Failover: ready/);
    const roles = await rolesOf(hosts);
    for (let round = 0; round < (options.number('--rounds') ?? ROUNDS); round += 1) {
      ours.push(...(await moveByCluster(hosts, roles)));
      plain.push(...(await moveByHand(hosts, roles)));
      assert.equal(guestBoots(hosts, GUEST), 1, 'a move has restarted the guest');
    }
  });
  const ratio = median(ours) / median(plain);
  process.stdout.write(`crm resource move:    ${describe(ours)}
virsh migrate --live: ${describe(plain)}
ratio ${ratio.toFixed(2)}\n`);
  return !options.has('--check') || ratio <= RATIO_MAX;
});
