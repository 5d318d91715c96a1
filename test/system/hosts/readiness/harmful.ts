/** Conditions under which clients get no service after the active node has lost power. */
import { PDU_ADDRESS, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { type Condition, RENAME_INTERFACE } from './condition.ts';
import { ADDRESS, ASK, CONF, drop, PROGRAM, UNIT, untilShopAtHome } from './shop.ts';

export const HARMFUL: readonly Condition[] = [
  {
    id: 'H01',
    title: 'no unit file',
    source: 'https://github.com/sap-linuxlab/community.sap_install/issues/961',
    setUp: `rm ${UNIT}; systemctl daemon-reload`,
    cause: /shop.*(not installed|not found|not exist)|no unit|agent-missing/i,
  },
  {
    id: 'H02',
    title: 'no program',
    source:
      'https://www.explaintopic.com/linux/systemd-service-fails-with-status-203-exec-on-linux-1766387474.html',
    setUp: `mv ${PROGRAM} /root/`,
    cause: /\/opt\/shop\/shop/i,
  },
  {
    id: 'H03',
    title: 'program not executable',
    source:
      'https://butitworkedlocal.com/posts/systemd-service-failed-to-start-with-status-203-exec',
    setUp: `chmod 644 ${PROGRAM}`,
    cause: /\/opt\/shop\/shop.*execut|execut.*\/opt\/shop\/shop/i,
  },
  {
    id: 'H04',
    title: 'no service account',
    source: 'https://devopsaitoolkit.com/blog/linux-error-failed-to-start-unit/',
    setUp: 'userdel shop',
    cause: /user.*shop/i,
  },
  {
    id: 'H05',
    title: 'another UID than the shared data',
    source: 'https://www.ibm.com/support/pages/node/685841',
    setUp: 'groupmod -g 701 shop; usermod -u 701 shop; chown -R shop: /var/{log,spool}/shop',
    cause: /\b(UID|ID|user)\b/i,
  },
  {
    id: 'H06',
    title: 'no environment file',
    source: 'https://github.com/christgau/wsdd/issues/193',
    setUp: 'rm /etc/default/shop',
    cause: /\/etc\/default\/shop/i,
  },
  {
    id: 'H07',
    title: 'no configuration file',
    source: 'https://cr0x.net/en/ubuntu-2404-systemd-failed-to-start',
    setUp: `mv ${CONF} ${CONF}.old`,
    cause: /shop\.conf/i,
  },
  {
    id: 'H08',
    title: 'syntax error in the configuration',
    source: 'https://cr0x.net/en/ubuntu-systemd-failed-to-start-triage',
    setUp: `echo oops >>${CONF}`,
    cause: /shop\.conf/i,
  },
  {
    id: 'H09',
    title: 'unreadable configuration',
    source: 'https://cr0x.net/en/ubuntu-2404-systemd-failed-to-start',
    setUp: `chmod 600 ${CONF}`,
    cause: /shop\.conf/i,
  },
  {
    id: 'H10',
    title: 'port in use',
    source: 'https://github.com/apache/cloudstack/issues/10733',
    setUp:
      'systemd-run python3 -m http.server -d /var/empty 8080; until ss -ltn | grep :8080; do sleep 0.1; done',
    cause: /8080/i,
  },
  {
    id: 'H11',
    title: 'no hand-made directory in /run',
    source: 'https://github.com/sensu/sensu-omnibus/issues/110',
    both: `install -d -o shop /run/pids; sed -i s,/run/shop,/run/pids, ${CONF}`,
    setUp: 'rmdir /run/pids',
    cause: /\/run\/pids/i,
  },
  {
    id: 'H12',
    title: 'log directory only for root',
    source: 'https://fixpedia.ru/en/errors/linux/systemd-failed-to-start',
    setUp: 'chown -R root: /var/log/shop',
    cause: /\/var\/log\/shop/i,
  },
  {
    id: 'H13',
    title: 'no library module',
    source: 'https://fixpedia.ru/en/errors/linux/systemd-failed-to-start',
    setUp: 'rm /usr/lib/python3/dist-packages/shoplib.py',
    cause: /shoplib/i,
  },
  {
    id: 'H14',
    title: 'required unit fails',
    source: 'https://penguin-gym-linux.com/en/articles/troubleshooting/systemd-service-wont-start',
    setUp: 'rm /etc/shop/license',
    cause: /license/i,
  },
  {
    id: 'H15',
    title: 'full local volume',
    source: 'https://cr0x.net/en/ubuntu-2404-systemd-failed-to-start',
    both: 'mount -t tmpfs -o size=32m,uid=700,mode=700 tmpfs /var/spool/shop',
    setUp: 'rm -f /var/spool/shop/*; ! cat /dev/zero >/var/spool/shop/old',
    cause: /\/var\/spool\/shop/i,
  },
  {
    id: 'H16',
    title: 'no device alias',
    source: 'https://github.com/ClusterLabs/resource-agents/pull/2138',
    setUp: 'rm /srv/disks/shop',
    cause: /\/srv\/disks\/shop/i,
  },
  {
    id: 'H17',
    title: 'no IPaddr2 agent',
    source: 'https://github.com/ClusterLabs/pcs/issues/649',
    setUp: async (hosts: SystemdHosts): Promise<void> => {
      await hosts.each((host) => host.install('resource-agents'));
      await hosts.two.must(
        'crm --force --wait configure load update -',
        `primitive ip ocf:heartbeat:IPaddr2 params ip=${ADDRESS} op monitor interval=10s`,
      );
      await hosts.two.must('rm /usr/lib/ocf/resource.d/heartbeat/IPaddr2');
    },
    cause: /IPaddr2/i,
  },
  {
    id: 'H18',
    title: 'firewall drops the clients',
    source: 'https://github.com/acassen/keepalived/issues/602',
    setUp: drop(`ip daddr ${ADDRESS} tcp dport 8080`),
    cause: /firewall|nftables/i,
  },
  {
    id: 'H19',
    title: 'pinned interface has another name',
    source: 'https://github.com/ClusterLabs/pcs/issues/144',
    setUp: `crm --wait resource param ip set nic eth1; ${RENAME_INTERFACE}`,
    cause: /eth1/i,
  },
  {
    id: 'H21',
    title: 'address announcements are lost',
    source: 'https://github.com/rcbops/chef-cookbooks/issues/659',
    setUp: async ({ client }: SystemdHosts): Promise<void> => {
      await client.must(
        `sysctl -q net.ipv4.neigh.br1.base_reachable_time_ms=3600000; ip neighbor flush dev br1; ${ASK}`,
      );
      await client.must(drop(`arp saddr ip ${ADDRESS} arp daddr ip ${ADDRESS}`, 'input', 'arp'));
      await client.must(drop(`arp saddr ip ${ADDRESS} arp operation request`, 'input', 'arp'));
    },
    cause: /\bARP\b/i,
  },
  {
    id: 'H22',
    title: "listens on the other node's address",
    source: 'https://github.com/rcbops/rpc-openstack/pull/3019',
    setUp: `sed -i s/0.0.0.0/10.79.0.1/ ${CONF}`,
    cause: /shop\.conf/i,
  },
  {
    id: 'H23',
    title: 'name missing from /etc/hosts',
    source: 'https://github.com/NoteGio/openrelay/issues/15',
    setUp: 'sed -i /payments/d /etc/hosts',
    cause: /payments|\/etc\/hosts/i,
  },
  {
    id: 'H24',
    title: 'leftover ban',
    source: 'https://lists.clusterlabs.org/pipermail/users/2016-March/018855.html',
    setUp: 'crm --wait resource move store hatwo; crm --wait resource move store',
    cause: /cli-ban-store|banned/i,
  },
  {
    id: 'H25',
    title: 'failed start without a cleanup',
    source:
      'https://clusterlabs.org/projects/pacemaker/doc/deprecated/en-US/Pacemaker/1.1/html/Pacemaker_Explained/_failure_response.html',
    // With the failure-retry of a new cluster, the start would be repeated and succeed.
    setUp: `crm configure rsc_defaults failure-retry=0
      mv /etc/shop/license /root; ! crm --wait resource move store hatwo
      crm --force --wait resource clear store; mv /root/license /etc/shop; systemctl reset-failed`,
    cause: /fail-count/i,
  },
  {
    id: 'H26',
    title: 'no two_node',
    source:
      'https://lcmc.sourceforge.net/1.1-lcmc/html/Clusters_from_Scratch/_perform_a_failover.html',
    setUp: async (hosts: SystemdHosts): Promise<void> => {
      await hosts.one.must('crm configure property no-quorum-policy=stop');
      await hosts.each((host) =>
        host.must('systemctl stop holdfast; sed -i /two_node/d /etc/holdfast/corosync.conf'),
      );
      await hosts.each((host) => host.must('systemctl start holdfast'));
      await untilShopAtHome(hosts);
    },
    cause: /quorum/i,
  },
  {
    id: 'H27',
    title: 'left in standby',
    source:
      'https://susedoc.github.io/doc-sleha/SLEHA12SP4/html/SLE-HA-guide/cha-ha-maintenance.html',
    setUp: 'crm --wait node standby hatwo',
    cause: /on standby/i,
  },
  {
    id: 'H28',
    title: 'left unmanaged',
    source: 'http://www.beekhof.net/blog/2009/why-wont-the-cluster-start-my-services',
    setUp: 'crm --wait resource unmanage store',
    cause: /unmanaged/i,
  },
  {
    id: 'H29',
    title: 'replication constraint never lifted',
    source: 'http://www.drbd.org/users-guide/s-pacemaker-fencing.html',
    setUp: `crm --wait configure location drbd-fence-by-handler-store store rule -inf: '#uname' ne haone`,
    cause: /drbd-fence-by-handler/i,
  },
  {
    id: 'H30',
    title: 'start exceeds its timeout',
    source: 'https://fixpedia.ru/en/errors/linux/systemd-failed-to-start',
    setUp: 'rm /var/cache/shop-index',
    cause: /timeout|shop-index/i,
  },
  {
    id: 'H31',
    title: 'PDU password changed',
    source: 'https://www.simplified.guide/_export/xhtml/pacemaker/stonith-resource-create',
    // An SNMP device ignores requests with a wrong community.
    setUp: ({ site }) => site.request({ do: 'fault', device: 'pdu', silent: true }),
    cause: /^fencing/i,
  },
  {
    id: 'H32',
    title: 'PDU unreachable from the standby',
    source: 'https://github.com/ClusterLabs/pacemaker/pull/2401',
    setUp: drop(`ip saddr ${PDU_ADDRESS}`),
    cause: /^fencing/i,
  },
  {
    id: 'H33',
    title: 'wrong name in the host map',
    source: 'https://www.simplified.guide/_export/xhtml/pacemaker/stonith-resource-create',
    setUp: `crm --force --wait configure filter "sed -E 's/(pcmk_host_(map|list)=.?)haone/\\1node1/'"`,
    cause: /fence haone/i,
  },
  {
    id: 'H34',
    title: 'fence device loses power with the node',
    source: 'https://github.com/apache/cloudstack/pull/13589',
    setUp: ({ one }) =>
      one.must(`crm --wait resource stop fence-haone; crm configure delete fence-haone
        crm --wait configure primitive bmc stonith:fence-ipmi params ip=${one.bmcAddress} username=admin password=secret pcmk_host_list=haone pcmk_delay_base=5s`),
    cause: /^power-loss/i,
  },
];
