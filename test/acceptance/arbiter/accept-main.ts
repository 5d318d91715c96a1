/**
 * Entry point of `npm run accept -- arbiter`. Runs two real nodes and their arbitrator with every combination of cut
 * links, and reports which nodes keep running resources. Exits with 1 if both sides of a split continue, or if
 * neither does although one could.
 */
import type { ProgramOptions } from '@holdfast/base/options';
import { programPath } from '@holdfast/base/test/programs.js';
import { missingPacketFilter } from '@holdfast/harness/namespaces.js';
import { runTool } from '@holdfast/harness/command.js';
import { judgeFirstPair } from './first-pair.ts';
import { ARBITER_ROWS, judgeArbiterRow } from './rows.ts';
import { type ArbiterCommand, PORT } from './triangle.ts';

/** The last row is the cluster that is set up with `crm cluster` commands. */
const ROWS = ARBITER_ROWS.length + 1;

const USAGE = `npm run accept -- arbiter [--row N]

  --row N       run only this row, from 1 to ${ROWS}
  --qnetd PATH  use this corosync-qnetd instead of holdfast arbiter
`;

const KINDS = { '--row': { from: 1, to: ROWS }, '--qnetd': 'text' } as const;

const ARBITER = programPath('arbiter');

const holdfast: ArbiterCommand = (folder) => [
  ...[process.execPath, ARBITER, 'arbiter', '--tls', 'off', '--port', String(PORT)],
  ...['--folder', folder, '--socket', `${folder}/status.sock`],
];

const corosync =
  (path: string): ArbiterCommand =>
  (folder) => [
    ...[path, '-f', '-s', 'off', '-p', String(PORT)],
    ...['-S', `lock_file=${folder}/lock`, '-S', `local_socket_file=${folder}/socket`],
  ];

async function acceptAll(words: ProgramOptions<keyof typeof KINDS>): Promise<boolean> {
  const only = words.number('--row');
  const qnetd = words.text('--qnetd');
  const command = qnetd === undefined ? holdfast : corosync(qnetd);
  const missing = missingPacketFilter();
  if (missing !== undefined) {
    process.stdout.write(`nothing was tried: ${missing}\n`);
    return false;
  }
  const judges = [
    ...ARBITER_ROWS.map((row) =>
      row.needsMemory === true && qnetd !== undefined
        ? undefined
        : () => judgeArbiterRow(row, command),
    ),
    () => judgeFirstPair(qnetd !== undefined),
  ];
  if (only !== undefined && judges[only - 1] === undefined) {
    process.stderr.write(`Row ${only} does not apply to corosync-qnetd. Omit --qnetd.\n`);
    return false;
  }
  let held = true;
  for (const [index, judge] of judges.entries()) {
    if (judge === undefined || (only !== undefined && only !== index + 1)) continue;
    const { name, survivors, faults } = await judge();
    const who = survivors.map((node) => ['haone', 'hatwo'][node - 1]).join(' and ');
    const told =
      who === ''
        ? 'no node continues'
        : `${who} ${survivors.length > 1 ? 'continue' : 'continues'}`;
    process.stdout.write(`${String(index + 1).padStart(3)}  ${name.padEnd(50)}  ${told}\n`);
    for (const fault of faults) process.stdout.write(`       MISSED: ${fault}\n`);
    held &&= faults.length === 0;
  }
  return held;
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1));
await runTool(USAGE, KINDS, acceptAll);
