/** A running pair with Debian's Pacemaker, Corosync and crmsh. It has one address and no fencing. */
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

const ADDRESS = '10.78.0.100';

function corosyncConf({ all }: SystemdHosts): string {
  const nodes = all.map(
    ({ name, address }, index) =>
      `  node {\n    name: ${name}\n    nodeid: ${index + 1}\n    ring0_addr: ${address}\n  }`,
  );
  return `totem {
  version: 2
  cluster_name: shop
  token: 8000
  crypto_cipher: aes256
  crypto_hash: sha256
}
system {
  allow_knet_handle_fallback: yes
  sched_rr: no
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
nodelist {
${nodes.join('\n')}
}
`;
}

export async function startPacemakerPair(hosts: SystemdHosts): Promise<void> {
  await hosts.one.must('head -c 256 /dev/urandom >/srv/share/authkey');
  await hosts.each(async (host) => {
    // The packages would start a cluster of their own.
    await host.write('/usr/sbin/policy-rc.d', '#!/bin/sh\nexit 101\n', 0o755);
    await host.install('pacemaker', 'pacemaker-cli-utils', 'crmsh', 'resource-agents');
    await host.write('/etc/corosync/corosync.conf', corosyncConf(hosts));
    await host.must(`rm /usr/sbin/policy-rc.d
      install -m 400 /srv/share/authkey /etc/corosync
      systemctl enable --now corosync pacemaker`);
  });
  await hosts.one.until('sleep 1; crm_mon -1', /Online: \[ haone hatwo \]/);
  await hosts.one.must(`crm configure property stonith-enabled=false
    crm configure primitive address IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=10s`);
  await untilAddressAnswers(hosts);
}

export async function untilAddressAnswers({ client }: SystemdHosts): Promise<void> {
  await client.until(`timeout 2 bash -c 'head -n 1 </dev/tcp/${ADDRESS}/22'`, /^SSH/);
}
