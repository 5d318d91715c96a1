/** A two-node cluster with PDU fencing, as `crm cluster init` and `join` create it. */
import { join } from 'node:path';
import { CHECKOUT } from '../paths.ts';
import { cached, hashOfFiles, shortHash } from './cache.ts';
import { bootHosts, type HostsOptions, softwareOf, type SystemdHosts, withHosts } from './hosts.ts';
import { SCRIPTS } from './layers.ts';

/** Long enough that a busy machine does not cause fencing. */
const TOKEN_MS = 8000;

export type PairOptions = Pick<
  HostsOptions,
  'suite' | 'hasEngines' | 'hasOwnKernel' | 'diskMiB' | 'variantHost'
>;

/** Creates the cluster on haone and hatwo. */
export async function formPair({ one, two }: SystemdHosts): Promise<void> {
  await two.authorizeOn(one);
  await one.must(`crm cluster init --name pair ${one.pduOptions}
    crm corosync set totem.token ${TOKEN_MS}
    crm corosync reload`);
  await two.must(`crm cluster join haone ${two.pduOptions}`);
}

/** Waits until both nodes report that both are online. */
export async function untilPairOnline({ one, two }: SystemdHosts): Promise<void> {
  for (const host of [one, two]) await host.until('crm_mon -1', /Online: \[ haone hatwo \]/);
}

/** Returns a snapshot of the disks after `prepare`. It is reused until the product or a file in `sources` changes. */
export async function preparedDisks(
  name: string,
  sources: string,
  options: HostsOptions,
  prepare: (hosts: SystemdHosts) => Promise<unknown>,
): Promise<string> {
  const software = JSON.stringify([await softwareOf(options), options]);
  const hash = shortHash(software, hashOfFiles(SCRIPTS), hashOfFiles(sources));
  return cached(`${name}-${hash}`, (directory) =>
    withHosts(options, async (hosts) => {
      await prepare(hosts);
      await hosts.saveDisks(directory);
    }),
  );
}

/** Boots the cluster from disks that are prepared once for each build. The caller closes it. */
export async function bootPair(options: PairOptions = {}): Promise<SystemdHosts> {
  const sources = join(CHECKOUT, 'test/harness/src/systemd-hosts');
  const snapshot = await preparedDisks('pair', sources, options, async (hosts) => {
    await formPair(hosts);
    await hosts.each((host) => host.must('systemctl stop holdfast; rm -rf /var/log/journal/*'));
  });
  return bootHosts({ ...options, snapshot }, untilPairOnline);
}
