/** The files a new node needs, below its root, and the steps that write them and start it. */
import type { SetupStep } from './steps.ts';

export const CLUSTER_CONF_PATH = 'etc/holdfast/corosync.conf';
const CLUSTER_KEY_PATH = 'etc/holdfast/authkey';
export const WATCHDOG_CONF_PATH = 'etc/holdfast/sbd';
export const CLUSTER_STATE_PATH = 'var/lib/holdfast';
/** Key, certificate, and the authority of the server, in one text. */
export const ARBITRATOR_CERTIFICATE_PATH = 'etc/holdfast/qdevice/cluster.pem';
/** All places where a node may have what it shows to its arbitrator. */
export const ARBITRATOR_CERTIFICATE_PATHS: readonly string[] = [
  ARBITRATOR_CERTIFICATE_PATH,
  ...['ca', 'cert', 'key'].map((name) => `etc/holdfast/qdevice/${name}.pem`),
  ...['cert9.db', 'key4.db', 'pkcs11.txt', 'pwdfile.txt', 'qdevice-net-node.p12'].map(
    (name) => `etc/corosync/qdevice/net/nssdb/${name}`,
  ),
];

/** A cluster of one, whose datagrams are sealed; `crm cluster join` adds to it. */
export function firstNodeConf(
  clusterName: string,
  node: string,
  addresses: readonly string[],
): string {
  const links = addresses.map((address, link) => `    ring${link}_addr: ${address}\n`).join('');
  return `totem {
  version: 2
  cluster_name: ${clusterName}
  transport: knet
  secauth: on
}

nodelist {
  node {
    name: ${node}
    nodeid: 1
${links}  }
}

quorum {
  provider: corosync_votequorum
  two_node: 0
}
`;
}

/** What ends this node when it cannot be trusted any more. */
export type NodeWatchdog = {
  readonly device: string;
  /** Shared disks through which the others can tell it to end; none, one or three. */
  readonly disks: readonly string[];
};

function watchdogConf({ device, disks }: NodeWatchdog): string {
  const shared = disks.length === 0 ? '' : `SBD_DEVICE="${disks.join(';')}"\n`;
  return `SBD_WATCHDOG_DEV=${device}\nSBD_WATCHDOG_TIMEOUT=5\n${shared}`;
}

export type NewNodeInput = {
  /** `new`: a random one is made; undefined: the cluster has none. */
  readonly key: Uint8Array | 'new' | undefined;
  /** Below the root, where corosync.conf does not take the usual place. */
  readonly keyPath?: string;
  /** The text of corosync.conf. */
  readonly conf: string;
  /** Others may not read a corosync.conf that holds the key. */
  readonly confMode?: number;
  /** Undefined: none is armed. */
  readonly watchdog: NodeWatchdog | undefined;
  /** For the arbitrator, at some of `ARBITRATOR_CERTIFICATE_PATHS`. */
  readonly certificates?: readonly { readonly path: string; readonly content: Uint8Array }[];
};

/** From a host to a running node, in the order in which it is done. */
export function newNodeSteps(input: NewNodeInput): readonly SetupStep[] {
  const { key, keyPath = CLUSTER_KEY_PATH, conf, confMode = 0o644, watchdog } = input;
  const keyFile = { kind: 'file', path: keyPath, mode: 0o400 } as const;
  const armed = watchdog === undefined ? undefined : watchdogConf(watchdog);
  return [
    { kind: 'empty-folder', path: CLUSTER_STATE_PATH },
    ...(key === undefined ? [] : [key === 'new' ? keyFile : { ...keyFile, content: key }]),
    { kind: 'file', path: CLUSTER_CONF_PATH, mode: confMode, content: conf },
    ...(armed === undefined
      ? []
      : [{ kind: 'file', path: WATCHDOG_CONF_PATH, mode: 0o644, content: armed } as const]),
    ...(input.certificates ?? []).map((file) => ({ kind: 'file', mode: 0o600, ...file }) as const),
    { kind: 'boot' },
    { kind: 'start' },
  ];
}
