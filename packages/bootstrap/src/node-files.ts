/**
 * The files that a new node needs, relative to its root directory, and the steps that write them and start the node.
 */
import { HOLDFAST_CONF_PATH } from '@holdfast/corosync-conf';
import { SOFTDOG, watchdogFileText } from '@holdfast/watchdog';
import type { SetupStep } from './steps.ts';

const CLUSTER_KEY_PATH = 'etc/holdfast/authkey';
export const WATCHDOG_CONF_PATH = 'etc/holdfast/sbd';
export const CLUSTER_STATE_PATH = 'var/lib/holdfast';
/** The file that holds the key, the certificate and the server's CA certificate. */
export const ARBITRATOR_CERTIFICATE_PATH = 'etc/holdfast/qdevice/cluster.pem';
/** All paths at which a node may store its credentials for the arbitrator. */
export const ARBITRATOR_CERTIFICATE_PATHS: readonly string[] = [
  ARBITRATOR_CERTIFICATE_PATH,
  ...['ca', 'cert', 'key'].map((name) => `etc/holdfast/qdevice/${name}.pem`),
  ...['cert9.db', 'key4.db', 'pkcs11.txt', 'pwdfile.txt', 'qdevice-net-node.p12'].map(
    (name) => `etc/corosync/qdevice/net/nssdb/${name}`,
  ),
];

/**
 * Returns the corosync.conf of a one-node cluster with encrypted traffic. `crm cluster join` adds further nodes. Without
 * fencing, a node has neither data nor a peer's power to be careful about, so it starts without waiting for the others.
 */
export function firstNodeConf(
  clusterName: string,
  node: string,
  addresses: readonly string[],
  isUnfenced = false,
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
${isUnfenced ? '  wait_for_all: 0\n' : ''}}
`;
}

/** The watchdog that resets this node when it can no longer be trusted. */
export type NodeWatchdog = {
  readonly device: string;
  readonly isSoftdog?: boolean;
  /** The shared disks through which other nodes can fence this one: none, one or three. */
  readonly disks: readonly string[];
};

export type NewNodeInput = {
  /** The cluster key. `new` generates a random one, and undefined means that the cluster has no key. */
  readonly key: Uint8Array | 'new' | undefined;
  /** The key's path relative to the root directory, if corosync.conf does not use the default. */
  readonly keyPath?: string;
  /** The text of corosync.conf. */
  readonly conf: string;
  /** The file mode of corosync.conf, which must not be world-readable if it contains the key. */
  readonly confMode?: number;
  /** The watchdog to arm, or undefined for none. */
  readonly watchdog: NodeWatchdog | undefined;
  /** The credentials for the arbitrator. Each path is one of `ARBITRATOR_CERTIFICATE_PATHS`. */
  readonly certificates?: readonly { readonly path: string; readonly content: Uint8Array }[];
};

/** Returns the steps that turn a host into a running node, in execution order. */
export function newNodeSteps(input: NewNodeInput): readonly SetupStep[] {
  const { key, keyPath = CLUSTER_KEY_PATH, conf, confMode = 0o644, watchdog } = input;
  const keyFile = { kind: 'file', path: keyPath, mode: 0o400 } as const;
  const armed = watchdog === undefined ? undefined : watchdogFileText(watchdog);
  return [
    { kind: 'empty-folder', path: CLUSTER_STATE_PATH },
    ...(key === undefined ? [] : [key === 'new' ? keyFile : { ...keyFile, content: key }]),
    { kind: 'file', path: HOLDFAST_CONF_PATH, mode: confMode, content: conf },
    ...(armed === undefined
      ? []
      : [{ kind: 'file', path: WATCHDOG_CONF_PATH, mode: 0o644, content: armed } as const]),
    ...(watchdog?.isSoftdog === true
      ? [{ kind: 'file', mode: 0o644, ...SOFTDOG.file } as const]
      : []),
    ...(input.certificates ?? []).map((file) => ({ kind: 'file', mode: 0o600, ...file }) as const),
    { kind: 'boot' },
    { kind: 'start' },
  ];
}
