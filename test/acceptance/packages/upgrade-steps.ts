/** The steps that the upgrades of pairs with unsafe settings share. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { installedVersion } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import { type SystemdHosts, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import { LATEST_RELEASE, releasedPackage } from '../../compatibility/build-release.ts';
import { log } from '../volumes/drbd.ts';

export const ADDRESS = '10.78.0.100';
const WAIT = { intervalMs: 1000, timeoutMs: 240_000 };

export const psql = (statement: string): string =>
  `PGCONNECT_TIMEOUT=3 PGPASSWORD=tiger timeout 10 psql -XAtq -h ${ADDRESS} -U postgres -c "${statement}"`;

/** Writes numbered orders from outside the pair, and remembers those that were acknowledged. */
export class Writer {
  readonly acknowledged: number[] = [];
  #isRunning = true;
  readonly #done: Promise<void>;

  constructor(write: (order: number) => Promise<{ readonly code: number | null }>) {
    this.#done = (async () => {
      for (let order = 1; this.#isRunning; order += 1) {
        if ((await write(order)).code === 0) this.acknowledged.push(order);
        await sleep(300);
      }
    })();
  }

  async untilServed(): Promise<void> {
    const count = this.acknowledged.length + 10;
    await eventually('orders are acknowledged', () => this.acknowledged.length > count, WAIT);
  }

  stop(): Promise<void> {
    this.#isRunning = false;
    return this.#done;
  }

  assertStored(lines: string): void {
    const stored = new Set(lines.split('\n').map(Number));
    assert.deepEqual(
      this.acknowledged.filter((order) => !stored.has(order)),
      [],
      'orders were lost',
    );
    log(`all ${this.acknowledged.length} acknowledged orders can be read`);
  }
}

export async function installRelease(hosts: SystemdHosts): Promise<void> {
  copyFileSync(await releasedPackage(LATEST_RELEASE), join(hosts.share, 'released.deb'));
  await hosts.each((host) =>
    host.install('/srv/share/released.deb', '/srv/holdfast/holdfast-runtime_*'),
  );
}

/** `settle` waits until the pair is ready for the next restart. In maintenance mode, no service moves. */
export async function upgradeInTurn(
  hosts: SystemdHosts,
  settle: () => Promise<void>,
  { version = installedVersion(), file = '/srv/holdfast/holdfast_*', isInMaintenance = false } = {},
): Promise<void> {
  await settle();
  for (const host of [hosts.two, hosts.one]) {
    log(`installing ${version} on ${host.name}`);
    await host.install('--allow-downgrades', file);
    if (isInMaintenance) await host.must('crm configure property maintenance-mode=true');
    await host.must('systemctl restart holdfast');
    const daemon = await host.must('ps -o args= "$(systemctl show -P MainPID holdfast)"');
    assert.match(daemon, new RegExp(`/holdfast/${version}-`));
    await untilPairOnline(hosts);
    if (isInMaintenance) await host.must('crm --wait configure property maintenance-mode=false');
    await settle();
  }
  assert.deepEqual(await hosts.fencings(), [], 'a node was fenced');
  assert.doesNotMatch(await hosts.one.must('crm_mon -1f'), /Failed/);
}
