/** A two-node cluster with PDU fencing, as `crm cluster init` and `join` create it. */
import { join } from 'node:path';
import { CHECKOUT } from '../paths.ts';
import { cached, hashOfFiles, shortHash } from './cache.ts';
import { bootHosts, type SystemdHosts, withHosts } from './hosts.ts';
import { installedLayer, SCRIPTS } from './layers.ts';

/** Long enough that a busy machine does not cause fencing. */
const TOKEN_MS = 8000;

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

/** Boots the cluster from disks that are prepared once for each build. The caller closes it. */
export async function bootPair(suite?: string): Promise<SystemdHosts> {
  const sources = join(CHECKOUT, 'test/harness/src/systemd-hosts');
  const hash = shortHash(await installedLayer(suite), hashOfFiles(SCRIPTS), hashOfFiles(sources));
  const snapshot = await cached(`pair-${hash}`, (directory) =>
    withHosts({ suite }, async (hosts) => {
      await formPair(hosts);
      await hosts.each((host) => host.must('systemctl stop holdfast; rm -rf /var/log/journal/*'));
      await hosts.saveDisks(directory);
    }),
  );
  return bootHosts({ snapshot, suite }, untilPairOnline);
}
