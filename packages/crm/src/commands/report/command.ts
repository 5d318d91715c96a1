/** Defines `crm report`. Its implementation is loaded on demand. */
import { defineShellCommand } from '../../core/level.ts';

export const reportCommand = defineShellCommand({
  names: 'report',
  help: 'Collect the logs, configuration and state of all nodes into one archive, without secrets.',
  details: `The archive unpacks into a single directory; start with 0-overview.txt. The overview lists any nodes that could not be reached. Parameters are reduced to what is known to be harmless, such as addresses, paths and programs without their arguments, and keys are not read.`,
  arguments: [
    {
      name: 'FILE',
      kind: 'file',
      isOptional: true,
      help: 'a .tar.gz file, or - for standard output',
    },
  ],
  options: [
    {
      name: '--from',
      short: '-f',
      value: { name: 'TIME', kind: 'text' },
      help: 'start of the logs: 2h (ago) or "2026-12-21 10:30"; default 12h',
    },
    {
      name: '--to',
      short: '-t',
      value: { name: 'TIME', kind: 'text' },
      help: 'end of the logs; default now',
    },
    { name: '--single-node', short: '-S', help: 'collect data from this node only' },
    {
      name: '--nodes',
      value: { name: 'NODES', kind: 'text' },
      help: 'the other nodes to query, separated by commas; default all',
    },
    { name: '--directory', help: 'create FILE as a directory instead of an archive' },
  ],
  run: async (shell, { file, from, to, nodes, singleNode, directory }) => {
    const { makeClusterReport } = await import('./collect.ts');
    return makeClusterReport(shell, {
      file,
      from,
      to,
      nodes: nodes?.match(/[^\s,]+/g) ?? [],
      isSingleNode: singleNode,
      isDirectory: directory,
    });
  },
});
