/** The options of `crm analyze`. The command itself is loaded on demand, because it contains a complete node. */
import { defineShellCommand, JSON_OPTION } from '../../core/level.ts';

const FILE = { name: 'FILE', kind: 'file' } as const;

export const analyzeCommand = defineShellCommand({
  names: 'analyze',
  help: 'Simulates each failure of this cluster, and lists the single points of failure.',
  details:
    'The simulation runs no agent and contacts no device. With --corosync-conf and --cib, it needs neither a daemon nor root. The exit code is 107 if a failure is unsafe, and 3 if none is but part of the configuration could not be analyzed.',
  options: [
    { name: '--corosync-conf', value: FILE, help: "use this corosync.conf instead of this node's" },
    {
      name: '--cib',
      value: FILE,
      help: 'use this CIB, in XML or crm syntax, instead of the live one',
    },
    {
      name: '--sbd',
      value: FILE,
      help: 'read the watchdog and shared disk settings from this file',
    },
    { name: '--wiring', value: FILE, help: 'read the power and network wiring from this file' },
    { name: '--print-wiring', help: 'print the assumed wiring as a file to start from, and exit' },
    { name: '--pairs', help: 'also simulate pairs of failures' },
    {
      name: '--show',
      value: { name: 'ROW', kind: 'text' },
      help: 'show the events of one row, such as 7, or of a pair, such as 3+7',
    },
    JSON_OPTION,
  ],
  run: async (shell, input) => (await import('./command.ts')).runAnalyzeCommand(shell, input),
});
