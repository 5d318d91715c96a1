/** The renumbering of a stopped pair, with its real files. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RENUMBER_MARKER_PATH } from '@holdfast/base';
import { renumberCluster } from '#src/commands/cluster/renumber/renumber.js';
import type { Test } from 'tap';
import type { InterruptedChange, ScriptedPair } from '../support/interruption.js';
import { CIB, CONF, nodeAt, nodeRoot, RESUME, SUBNET } from '../support/renumber-nodes.js';

const FILES = [
  CIB,
  CONF,
  RESUME,
  RENUMBER_MARKER_PATH,
  'rules',
  `var/lib/holdfast/before-renumber/${CONF}`,
];

export const RENUMBER_ROWS: readonly InterruptedChange[] = [
  {
    line: `cluster renumber ${SUBNET} --no-start --yes`,
    command: `crm cluster renumber ${SUBNET} --no-start`,
    steps: [
      /stop the cluster/,
      /nothing runs/,
      /keep the daemons/,
      /change the files/,
      /start again/,
    ],
    create: (t: Test): Promise<ScriptedPair> => {
      const roots = [nodeRoot(t), nodeRoot(t)] as const;
      const paths = roots.flatMap((root) => FILES.map((name) => join(root, name)));
      return Promise.resolve({
        nodes: [nodeAt('n1', roots[0]), nodeAt('n2', roots[1])],
        daemon: { path: join(roots[0], 'absent.sock') },
        state: () => paths.map((path) => existsSync(path) && readFileSync(path, 'latin1')),
        run: (shell, nodes, line) => {
          const isDry = line.includes('--dry-run');
          const options = { json: isDry, dryRun: isDry, yes: true, noStart: true };
          return renumberCluster(shell, [SUBNET], options, () => (_, act) => act(nodes));
        },
      });
    },
  },
];
