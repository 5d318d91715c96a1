/** A pair on hosts with systemd that runs PostgreSQL and a growing number of units. */
import { type SystemdHosts, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';

/** The number of operations that a node runs at once. This is the default on two cores. */
export const BATCH_SIZE = 4;

export async function untilReady({ one }: SystemdHosts): Promise<void> {
  await one.until('crm_resource --wait; sleep 1; crm status', /Failover: ready(?!.*recalculated)/);
}

export async function setUpDatabase(hosts: SystemdHosts): Promise<void> {
  await hosts.each(async (host) => {
    await host.install('postgresql');
    await host.authorizeOn(hosts.peerOf(host));
  });
  await hosts.one.must(`crm configure property node-action-limit=${BATCH_SIZE}
    echo secret | crm setup postgres --address 10.78.0.110 --data new --password-file - --yes`);
}

/** Starts `count` units on `node` in one commit, and returns how often systemd has reloaded there. */
export async function startUnits(
  hosts: SystemdHosts,
  node: 'one' | 'two',
  { prefix, count }: { readonly prefix: string; readonly count: number },
): Promise<number> {
  const host = hosts[node];
  const names = `$(seq -f ${prefix}%g ${count})`;
  await hosts.each((each) =>
    each.must(String.raw`for name in ${names}; do
      printf '[Service]\nExecStart=/bin/sleep infinity\n' >/etc/systemd/system/$name.service
    done; systemctl daemon-reload`),
  );
  // Newer versions of systemd also log the request and the end of a reload.
  const reloads = async (): Promise<number> =>
    Number(await host.must(String.raw`journalctl -o cat _PID=1 | grep -cE '^Reloading\.+$'`));
  const before = await reloads();
  await host.must(`for name in ${names}; do
      echo "primitive $name systemd:$name op monitor interval=10s"
      echo "location $name-home $name 50: ${host.name}"
    done >/root/units.crm; crm --wait configure load update /root/units.crm`);
  await untilReady(hosts);
  return (await reloads()) - before;
}

/** Restarts the daemons without encryption. The services keep running. */
export async function decryptRing(hosts: SystemdHosts): Promise<void> {
  await hosts.one.must('crm --wait configure property maintenance-mode=true');
  for (const host of hosts.all) await host.must('systemctl stop holdfast');
  await hosts.each((host) =>
    host.must(String.raw`sed -i -E '/secauth|crypto_/d; s/^totem \{/&\n  secauth: off/' /etc/holdfast/corosync.conf
      systemctl start holdfast`),
  );
  await untilPairOnline(hosts);
  await hosts.one.until(
    'crm_resource --wait; crm --wait configure property maintenance-mode=false',
  );
  await untilReady(hosts);
}
