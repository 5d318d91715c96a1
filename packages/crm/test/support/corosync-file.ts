/** The corosync.conf that the tests of `crm corosync` start from. */

export const FILE = `totem {
  version: 2
  cluster_name: ha
  transport: udpu
  token: 1000
}
nodelist {
  node {
    ring0_addr: 192.0.2.1
    name: haone
    nodeid: 1
  }
  node {
    ring0_addr: 192.0.2.2
    name: hatwo
    nodeid: 2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
`;
