/** Finds the words by which a file can refer to a node. */
import { isIP } from 'node:net';
import { sameNodeName } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { findClusterHosts } from '../cluster-hosts.ts';
import type { FileNodes } from './changes.ts';
import type { CopyPolicy } from './selection.ts';

/** Returns each node's name and its addresses on all links. A service's address belongs to neither. */
export async function readIdentities(
  shell: CrmShell,
  nodes: FileNodes,
): Promise<CopyPolicy['identities']> {
  const hosts = await findClusterHosts(shell);
  const view = await shell.io.host?.([]);
  const wordsOf = ({ name }: FileNodes[number]): readonly string[] => {
    const host = hosts.ok ? hosts.value.find((each) => sameNodeName(each.name, name)) : undefined;
    const hostname = host?.isLocal === true && view !== undefined ? [view.hostname] : [];
    return [name, ...hostname, ...(host?.addresses ?? [])]
      .map((word) => (isIP(word) === 0 ? word.replace(/\..*/, '') : word))
      .filter((word) => word !== 'localhost');
  };
  return [wordsOf(nodes[0]), wordsOf(nodes[1])];
}
