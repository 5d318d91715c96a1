/** Shared runner for the programs in this directory, which run their rows sequentially on the two machines. */
import { resolve } from 'node:path';
import { errorMessage } from '@holdfast/base';
import { judge, type Verdict } from '../judge.ts';
import type { Row } from '../row.ts';
import { runTool } from '@holdfast/harness/command.js';
import { type Tell, VirtualLab } from './lab.ts';
import { missingForMachines } from './missing.ts';

/** Directory that holds the machines' image. */
export const VIRTUAL_LAB_FOLDER = '/var/tmp/holdfast-vm';

export type MachineRows = {
  /** Name of the npm script. */
  readonly program: string;
  readonly count: number;
  /** Size of each data disk, if the default is too small. */
  readonly diskBytes?: number;
  /** Prepares freshly booted machines for the rows. */
  readonly install: (lab: VirtualLab, tell: Tell) => Promise<void>;
  readonly rows: (lab: VirtualLab, tell: Tell) => readonly Row[];
};

type Words = { readonly only: readonly number[]; readonly isJson: boolean };

export async function runMachineRows(list: MachineRows): Promise<void> {
  const { program } = list;
  const kinds = {
    '--row': { from: 1, to: list.count },
    '--json': 'flag',
    '--keep': 'flag',
    '--stop': 'flag',
    '--folder': 'text',
  } as const;
  await runTool<keyof typeof kinds>(usage(list), kinds, async (words) => {
    const lack = missingForMachines();
    if (lack !== undefined) {
      process.stderr.write(`The ${program} acceptance test ${lack}\n`);
      return false;
    }
    const lab = new VirtualLab(resolve(words.text('--folder') ?? VIRTUAL_LAB_FOLDER), tell);
    if (words.has('--stop')) {
      await lab.stop();
      return true;
    }
    const owner = await lab.owner();
    if (owner !== undefined && owner !== program) {
      process.stderr.write(
        `${program}: the machines of ${owner} are still running. To stop them, run: npm run accept -- ${program} --stop\n`,
      );
      return false;
    }
    if (!words.has('--keep')) stopLabWhenInterrupted(lab, tell);
    try {
      await lab.prepare();
      if (owner === undefined) {
        await lab.boot(program, false, 'systemd', list.diskBytes);
        await list.install(lab, tell);
      } else tell('continuing with the machines that were left running');
      return await actOut(list, lab, {
        only: words.texts('--row').map(Number),
        isJson: words.has('--json'),
      });
    } catch (cause) {
      const why = errorMessage(cause);
      process.stderr.write(`${program}: ${why}\n`);
      return false;
    } finally {
      if (!words.has('--keep')) await lab.stop();
    }
  });
}

function usage({ program, count }: MachineRows): string {
  return `npm run accept -- ${program} [--row N]... [--json] [--keep | --stop] [--folder DIR]

  --row N       run only these rows, from 1 to ${count}
  --json        print a JSON object as the last line
  --keep        leave the machines running; the next run reuses them
  --stop        only stop machines that were left running
  --folder DIR  the directory for the 2 GB machine image (default: ${VIRTUAL_LAB_FOLDER})

The exit code is 1 if a row fails or a prerequisite is missing.
`;
}

async function actOut(
  list: MachineRows,
  lab: VirtualLab,
  { only, isJson }: Words,
): Promise<boolean> {
  const rows = list
    .rows(lab, tell)
    .filter(({ number }) => only.length === 0 || only.includes(number));
  const verdicts: Verdict[] = [];
  for (const row of rows) {
    const verdict = await judge(row);
    verdicts.push(verdict);
    print(verdict);
    if (verdict.is === 'passed') continue;
    tell(`logs of both machines: ${await lab.keepLogs(`${list.program}-row-${row.number}`)}`);
    // The other rows depend on the setup performed by row 1.
    if (row.number === 1) break;
  }
  const passed = verdicts.filter(({ is }) => is === 'passed').length;
  const held = passed > 0 && passed === rows.length;
  process.stdout.write(`\n${passed} of ${rows.length} passed\n`);
  if (isJson) process.stdout.write(`${JSON.stringify({ held, passed, rows: verdicts })}\n`);
  return held;
}

function tell(progress: string): void {
  process.stderr.write(`      ${new Date().toTimeString().slice(0, 8)}  ${progress}\n`);
}

function print({ number, name, is, why, tookMs }: Verdict): void {
  const reason = why === '' ? '' : `\n${why.trim().replaceAll(/^/gm, ' '.repeat(16))}`;
  const took = `${Math.round(tookMs / 1000)} s`;
  process.stdout.write(`${String(number).padStart(4)}  ${is}  ${name} (${took})${reason}\n`);
}

/** Stops the machines on SIGINT or SIGTERM. Otherwise they would outlive this program. */
export function stopLabWhenInterrupted(lab: VirtualLab, tell: Tell): void {
  const stop = (): void => {
    tell('stopping the machines');
    void lab.stop().finally(() => process.exit(130));
  };
  process.once('SIGINT', stop).once('SIGTERM', stop);
}
