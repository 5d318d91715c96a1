/** A pair that was set up and rehearsed with the manual's commands. */
import {
  type SystemdHost,
  type SystemdHosts,
  preparedDisks,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { ADDRESS, type Application, SOURCES } from './applications.ts';
import { HEARTBEAT_URL } from './client.ts';

export async function installApplication(
  hosts: SystemdHosts,
  application: Application,
): Promise<void> {
  await hosts.each(async (host) => {
    await host.install(...application.packages);
    await application.install(host);
  });
}

async function setUp(hosts: SystemdHosts, application: Application): Promise<void> {
  const { one, two } = hosts;
  await installApplication(hosts, application);
  await two.authorizeOn(one);
  await one.must(`crm cluster init --name shop --address ${one.address} ${one.pduOptions}`);
  await two.must(`crm cluster join haone --address ${two.address} ${two.pduOptions}`);
  await application.configure(one);
  await one.until('crm status', /Failover: ready/);
  // The rehearsal outlives this command, whose host loses power.
  const { standby } = await rolesOf(hosts);
  const { err } = await standby.crm('cluster rehearse --power-cycle --yes');
  if (!err.includes(`power-cycling ${standby.name}`)) throw new Error(err);
  for (const host of hosts.all) await host.until('crm status', /Failover: ready and proven/);
  // The first heartbeat fails, because the receiver is not running yet.
  await hosts.each((host) => host.run(`crm web enable && crm web heartbeat ${HEARTBEAT_URL}`));
  await one.must('crm --force cluster stop --all');
  await hosts.each((host) => host.shutDown());
}

/** Boots the pair from disks that are prepared once for each build. */
export async function withRehearsedPair(
  application: Application,
  act: (hosts: SystemdHosts) => Promise<unknown>,
): Promise<void> {
  const options = { hasClientNetwork: true, dataDirectory: application.dataDirectory };
  const snapshot = await preparedDisks(`served-${application.unit}`, SOURCES, options, (hosts) =>
    setUp(hosts, application),
  );
  await withHosts({ ...options, snapshot }, async (hosts) => {
    await untilPairOnline(hosts);
    await act(hosts);
  });
}

export type Roles = { readonly active: SystemdHost; readonly standby: SystemdHost };

export async function rolesOf({ one, two }: SystemdHosts): Promise<Roles> {
  const isOnFirst = (await one.must('ip -o address')).includes(` ${ADDRESS}/`);
  return isOnFirst ? { active: one, standby: two } : { active: two, standby: one };
}
