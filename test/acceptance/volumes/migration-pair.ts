/** A pair with a stand-in guest on a raw volume, and the checks that all migration scenarios share. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { DRBD_TUNING, formatDrbdSetting } from '@holdfast/drbd';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { bootCopy } from '../host-pool.ts';
import { CONSTRAINTS, countFencings, findPrimary, log, untilDrbd } from './drbd.ts';
import { auditBlocks, countGuestBoots, untilGuestWrites } from './migration-guest.ts';
import { EMPTY_PAIR } from './setup/templates.ts';

export type Migration = {
  readonly hosts: SystemdHosts;
  readonly source: SystemdHost;
  readonly target: SystemdHost;
};

export type ExpectedEffects = {
  /** If this is set, the guest must not restart, and must end up on this host. */
  readonly continuesOn?: SystemdHost;
  readonly mayBeFenced?: SystemdHost;
};

export type Scenario = (migration: Migration) => Promise<ExpectedEffects>;

const ONE_PRIMARY_IN_SYNC =
  /cs:Connected ro:(Primary\/Secondary|Secondary\/Primary) ds:UpToDate\/UpToDate C r[^]* oos:0\b/;

const tuningOf = (name: string): string =>
  DRBD_TUNING.filter(({ section }) => section === name)
    .map(formatDrbdSetting)
    .join(' ');

export function bootGuestPair(): Promise<SystemdHosts> {
  return bootCopy(EMPTY_PAIR, async (hosts) => {
    for (const file of ['migration.sh', 'migration.crm', 'migration-guest.py'])
      copyFileSync(join(CHECKOUT, 'test/acceptance/volumes', file), join(hosts.share, file));
    await hosts.each((host) =>
      host.must(shellLine('sh', '/srv/share/migration.sh', tuningOf('net'), tuningOf('disk'))),
    );
    await hosts.one.must(`drbdadm new-current-uuid --clear-bitmap guest
      crm configure load update /srv/share/migration.crm`);
  });
}

export async function runScenario(hosts: SystemdHosts, scenario: Scenario): Promise<void> {
  await untilRedundant(hosts);
  const source = await findPrimary(hosts);
  await untilGuestWrites(hosts, source);
  const fencingsBefore = await hosts.each((host) => countFencings(hosts, host));
  const bootsBefore = countGuestBoots(hosts);

  const { continuesOn, mayBeFenced } = await scenario({
    hosts,
    source,
    target: hosts.peerOf(source),
  });

  log('waiting for the volume to become redundant');
  await untilRedundant(hosts);
  await hosts.one.must('crm_resource --wait');
  const active = await findPrimary(hosts);
  await untilGuestWrites(hosts, active);
  const restarts = countGuestBoots(hosts) - bootsBefore;
  const fencings = await hosts.each((host) => countFencings(hosts, host));
  const fenced = hosts.all.filter((_, index) => fencings[index] !== fencingsBefore[index]);
  log(`both copies have all ${await auditBlocks(hosts)} acknowledged blocks`);
  log(`the guest runs on ${active.name}; restarts: ${restarts}; fenced nodes: ${fenced.length}`);
  // A failed migration would keep the next row from moving the guest.
  await active.must('crm_resource --cleanup; crm_resource --wait');
  for (const host of hosts.all) assert.doesNotMatch(host.consoleLog(), /Split-Brain/);
  for (const host of fenced) assert.ok(host === mayBeFenced, `${host.name} was fenced`);
  if (continuesOn !== undefined) assert.deepEqual([active.name, restarts], [continuesOn.name, 0]);
}

/** Waits until the copies are in sync with one primary, and nothing is left of a migration or a failure. */
export async function untilRedundant({ all }: SystemdHosts): Promise<void> {
  const leftovers = `drbdsetup show guest; ls /run/holdfast-volumes; ${CONSTRAINTS}`;
  for (const host of all) {
    await untilDrbd(host, ONE_PRIMARY_IN_SYNC);
    await host.until(
      leftovers,
      /^(?![^]*(allow-two-primaries|\.yield|drbd-fence-by))[^]*<constraints/,
    );
  }
}
