/** Reads and writes a node's configuration, disk and status. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DiskCondition, DrbdConfig, DrbdNodeStatus } from '@holdfast/simulated-drbd';
import { drbdPaths } from './paths.ts';
import { replaceFileSync } from '@holdfast/base/replace-file';

export type NodeConfig = DrbdConfig & {
  /** The absolute path of the peer's root directory. Only the look-alike of `crm` uses it, in place of SSH. */
  readonly peerRoot: string;
  readonly diskCondition?: DiskCondition;
};

export type StatusFile = { readonly pid: number; readonly status?: DrbdNodeStatus | undefined };

/**
 * Replaces a file atomically. The file is not flushed, because a simulated power cut kills processes but does not
 * affect the host's page cache.
 */
export function replaceFile(path: string, content: string | Uint8Array, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  replaceFileSync(path, content, { mode, isVolatile: true });
}

export function readNodeConfig(root: string): NodeConfig {
  const { config } = drbdPaths(root);
  if (!existsSync(config))
    throw new Error(`${config} does not exist; call installDrbdPair for this root directory first`);
  return JSON.parse(readFileSync(config, 'utf8')) as NodeConfig;
}

/** Returns the status file, or undefined if the node's process is not running. */
export function readStatusFile(root: string): StatusFile | undefined {
  try {
    const file = JSON.parse(readFileSync(drbdPaths(root).status, 'utf8')) as StatusFile;
    // A killed process remains a zombie until it is reaped, and a zombie has no command line.
    return readFileSync(`/proc/${file.pid}/cmdline`).length > 0 ? file : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the status of a node, or undefined if it has no power or its resource is down. */
export function readDrbdNodeStatus(root: string): DrbdNodeStatus | undefined {
  return readStatusFile(root)?.status;
}

/** Returns the content of a node's disk. The node does not need to have power. */
export function readDrbdImage(root: string): Buffer {
  return readFileSync(drbdPaths(root).image);
}
