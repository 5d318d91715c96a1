/** Records the progress of a setup on this host, and reads the cluster configuration that it wrote. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sameNodeName } from '@holdfast/base';
import { decodeText } from '@holdfast/base/encoding';
import {
  CLUSTER_STATE_PATH,
  formatSetupRecord,
  parseSetupRecord,
  type SetupRecord,
} from '@holdfast/bootstrap';
import { type CorosyncConf, HOLDFAST_CONF_PATH, parseCorosyncConf } from '@holdfast/corosync-conf';
import { writeHostFile } from '../../../host/replace-file.ts';
import type { CrmShell } from '../../../core/shell.ts';

export const SETUP_RECORD_PATH = join(CLUSTER_STATE_PATH, 'bootstrap.json');

/** Returns the record of an earlier setup, complete or not, or undefined if there is none. */
export function readSetupRecord({ options: { root } }: CrmShell): SetupRecord | undefined {
  try {
    return parseSetupRecord(readFileSync(join(root, SETUP_RECORD_PATH), 'utf8'));
  } catch {
    return undefined;
  }
}

/**
 * Returns the record of a setup that can be resumed, or undefined. A completed setup has created a node whose files a
 * new setup must not overwrite. The same applies to an incomplete `init` once other nodes have joined.
 */
export function interruptedSetupRecord(shell: CrmShell): SetupRecord | undefined {
  const record = readSetupRecord(shell);
  if (record?.isComplete === true) return undefined;
  return record?.command === 'init' && clusterConfNodes(shell).length > 1 ? undefined : record;
}

export function clusterConfNodes(shell: CrmShell): CorosyncConf['nodes'] {
  return readSetupConf(shell)?.nodes ?? [];
}

/** Returns the corosync.conf at the path that a setup uses, or undefined if it is missing or unreadable. */
export function readSetupConf({ options: { root } }: CrmShell): CorosyncConf | undefined {
  const path = join(root, HOLDFAST_CONF_PATH);
  try {
    const conf = parseCorosyncConf(decodeText(readFileSync(path)), path);
    return conf.ok ? conf.value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns an error if a different setup was interrupted. The daemon started by that setup may still be running and
 * would keep its own key and configuration.
 */
export function obstacleToSetup(
  record: SetupRecord | undefined,
  { command, node }: Pick<SetupRecord, 'command' | 'node'>,
): string | undefined {
  if (record === undefined) return undefined;
  if (record.command === command && sameNodeName(record.node, node)) return undefined;
  return `crm cluster ${record.command} was interrupted on this host for node ${record.node}; repeat it, or roll it back with crm cluster init --undo`;
}

export function writeSetupRecord(shell: CrmShell, record: SetupRecord): Promise<void> {
  const path = join(shell.options.root, SETUP_RECORD_PATH);
  return writeHostFile(path, formatSetupRecord(record), { mode: 0o600 });
}
