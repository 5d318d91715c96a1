/** Installs the simulated DRBD in the root directories of two lab machines, and injects faults. */
import { randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { join, resolve } from 'node:path';
import { prng } from '@holdfast/base';
import {
  type DiskCondition,
  type DrbdConfig,
  type FencingPolicy,
  type InjectedBug,
  isValidDiskSize,
  synchronizedMetadata,
} from '@holdfast/simulated-drbd';
import { type NodeConfig, readNodeConfig, replaceFile } from './files.ts';
import { drbdCommandDirectory, drbdPaths } from './paths.ts';
import { BOOT_SCRIPT, lookAlikeScripts } from './scripts.ts';

export type DrbdLabNode = {
  readonly name: string;
  /** The daemon's `--root` directory. */
  readonly root: string;
  /** An address in 127.0.0.0/8. */
  readonly address: string;
};

export type DrbdPairOptions = {
  readonly nodes: readonly DrbdLabNode[];
  /** Default: 7788. */
  readonly port?: number;
  /** Default: r0. */
  readonly resource?: string;
  /** A multiple of 4096, and at most 4 MiB. Default: 1 MiB. */
  readonly sizeBytes?: number;
  /** Default: `resource-and-stonith`. */
  readonly fencing?: FencingPolicy;
  /** With `none`, the disks need `drbdadm create-md` and a first synchronization. Default: `synchronized`. */
  readonly metadata?: 'synchronized' | 'none';
  /** Default: 8, for DRBD 8.4. */
  readonly version?: DrbdConfig['version'];
  readonly injectedBug?: InjectedBug | undefined;
};

/**
 * Creates the configuration, an empty disk and the look-alike commands for both nodes, replacing any that already
 * exist.
 */
export function installDrbdPair(options: DrbdPairOptions): void {
  const { port = 7788, resource = 'r0', sizeBytes = 1024 * 1024, injectedBug } = options;
  const { fencing = 'resource-and-stonith', version } = options;
  const [one, other] = checkNodes(options.nodes);
  const invalid = [resource, one.name, other.name].find((name) => !/^\w[\w.-]*$/.test(name));
  if (invalid !== undefined)
    throw new Error(`"${invalid}" is not a valid name; use letters, digits, "_", "." and "-"`);
  if (!isValidDiskSize(sizeBytes))
    throw new Error(`sizeBytes is ${sizeBytes}; use a multiple of 4096 that is at most 4 MiB`);
  const metadata = synchronizedMetadata(prng(randomInt(2 ** 32)));
  for (const [node, peer] of [[one, other] as const, [other, one] as const]) {
    const paths = drbdPaths(node.root);
    const hosts = { local: hostConfig(node), peer: hostConfig(peer), peerRoot: resolve(peer.root) };
    const config: NodeConfig = { resource, port, fencing, version, injectedBug, ...hosts };
    replaceFile(paths.config, JSON.stringify(config));
    replaceFile(paths.image, new Uint8Array(sizeBytes));
    if (options.metadata === 'none') rmSync(paths.metadata, { force: true });
    else replaceFile(paths.metadata, JSON.stringify(metadata));
    for (const [name, text] of Object.entries(lookAlikeScripts(node.root, node.name, sizeBytes)))
      replaceFile(join(drbdCommandDirectory(node.root), name), text, 0o755);
  }
}

function checkNodes(nodes: readonly DrbdLabNode[]): readonly [DrbdLabNode, DrbdLabNode] {
  const [one, other] = nodes;
  if (one === undefined || other === undefined || nodes.length > 2)
    throw new Error(`the simulated DRBD needs two nodes, but ${nodes.length} were given`);
  for (const { name, address } of nodes) {
    if (!isIPv4(address) || !address.startsWith('127.'))
      throw new Error(`the address of ${name} is ${address}; use an address in 127.0.0.0/8`);
  }
  const isShared = resolve(one.root) === resolve(other.root) || one.address === other.address;
  if (isShared || one.name === other.name)
    throw new Error('the two nodes need different names, root directories and addresses');
  return [one, other];
}

function hostConfig({ name, address, root }: DrbdLabNode): DrbdConfig['local'] {
  return { name, address, disk: resolve(drbdPaths(root).image) };
}

/**
 * Returns a command that starts the node's DRBD process in the background and then runs `command`, with the look-alike
 * commands first in PATH. Both belong to the same process group, so a power cut kills both.
 */
export function drbdMachineCommand(root: string, command: readonly string[]): string[] {
  return ['/bin/sh', resolve(drbdCommandDirectory(root), BOOT_SCRIPT), root, ...command];
}

/** Returns the environment variables with which a program runs as if on the node. */
export function drbdEnvironment(root: string): Record<'PATH' | 'HOLDFAST_ROOT', string> {
  const path = process.env['PATH'] ?? '/usr/bin:/bin';
  return { PATH: `${resolve(drbdCommandDirectory(root))}:${path}`, HOLDFAST_ROOT: root };
}

/** Cuts or restores the replication link. A cut link drops all traffic, and stays cut across power cycles. */
export function setDrbdLink(roots: readonly string[], state: 'up' | 'cut'): void {
  for (const root of roots) {
    const { linkCut } = drbdPaths(root);
    if (state === 'cut') replaceFile(linkCut, '');
    else rmSync(linkCut, { force: true });
  }
}

/** Changes the fencing policy in the configuration. It takes effect at the next `drbdadm up` or `drbdadm adjust`. */
export function setDrbdFencing(roots: readonly string[], fencing: FencingPolicy): void {
  for (const root of roots)
    replaceFile(drbdPaths(root).config, JSON.stringify({ ...readNodeConfig(root), fencing }));
}

/** Changes the condition of a node's disk. It takes effect at the node's next request, and lasts across power cycles. */
export function setDrbdDisk(root: string, diskCondition: DiskCondition): void {
  replaceFile(drbdPaths(root).config, JSON.stringify({ ...readNodeConfig(root), diskCondition }));
}
