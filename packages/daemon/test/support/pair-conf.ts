import { valueOf } from '@holdfast/base/test/value-of.js';
import { parseCorosyncConf } from '@holdfast/corosync-conf';

const TEXT = `totem {
version: 2
cluster_name: shop
}
nodelist {
node {
name: a
nodeid: 1
ring0_addr: 192.0.2.1
ring1_addr: fd00::1
}
node {
name: b
nodeid: 2
ring0_addr: 192.0.2.2
ring1_addr: fd00::2
}
}
quorum {
provider: corosync_votequorum
two_node: 1
}
`;

/** The corosync.conf of the nodes `a` and `b`, with two links. */
export const PAIR_CONF = valueOf(parseCorosyncConf(TEXT, 'corosync.conf'));
