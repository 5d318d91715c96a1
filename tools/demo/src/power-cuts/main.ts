/** `npm run accept -- power-cuts`: cuts the power of the demonstration's shop at random moments. */
import { randomInt } from 'node:crypto';
import { join, resolve } from 'node:path';
import { parseProgramOptions } from '@holdfast/base/options';
import { formatClock } from '../display/style.ts';
import { demoDirectoryAt, PROJECT_DIRECTORY } from '../paths.ts';
import { cleanUpWhenInterrupted, EXIT_USAGE, runProgram } from '../program.ts';
import { formatEvent, markOf, startTimeline } from '../timeline.ts';
import { INJECTED_BUGS, type InjectedBug, type PowerCutOptions, runPowerCuts } from './run.ts';

const CUTS_DEFAULT = 100;
/** The volume is full after about 100,000 sales. */
const CUTS_MAX = 300;
/** An injected bug must lose a receipt within this many cuts. */
const CUTS_WITH_BUG = 20;
const SEED_MAX = 2 ** 31;

const USAGE = `npm run accept -- power-cuts [OPTIONS]: cut the power while a customer buys; needs no root

The test passes if the cuts lose no receipt, and if each injected bug then loses some.

  --cuts N       cut the power N times (default: ${CUTS_DEFAULT})
  --seed N       choose the random waits before the cuts (default: a random seed)
  --plant BUG    run once with this bug, and fail if a receipt is lost:
                 ${INJECTED_BUGS.join(', ')}, or none
  --folder DIR   store all files in DIR instead of .demo-power-cuts
`;

type Options = Pick<PowerCutOptions, 'directory' | 'cuts' | 'seed'>;

function print(text: string): void {
  process.stdout.write(text);
}

/** Runs the test without a bug and with each bug, or only with the bug that `plant` names. */
async function accept(options: Options, plant: string | undefined): Promise<number> {
  const interrupted = cleanUpWhenInterrupted(options.directory);
  const timeline = startTimeline();
  timeline.subscribe((event) => {
    const isConfiguration = event.kind === 'note' && event.actor === 'crm';
    if (!isConfiguration && !interrupted.aborted) print(formatEvent(event));
  });
  const all = [undefined, ...INJECTED_BUGS];
  const bugs: (InjectedBug | undefined)[] = all.filter(
    (bug) => (plant ?? bug ?? 'none') === (bug ?? 'none'),
  );
  const lines: string[] = [];
  let isPassed = true;
  for (const bug of bugs) {
    const mustLose = plant === undefined && bug !== undefined;
    const cuts = mustLose ? CUTS_WITH_BUG : options.cuts;
    const result = await runPowerCuts({ ...options, cuts, bug, timeline });
    if (interrupted.aborted) return 1;
    isPassed = mustLose ? result.lost > 0 && !result.held : result.held;
    lines.push(
      `${markOf(isPassed)} ${(bug ?? 'no bug').padEnd(18)}${result.lost} of ${result.receipts} receipts lost by cut ${result.cuts}${mustLose ? ', and a loss is expected' : ''}`,
    );
    // The next run would delete the logs and the disks of this one.
    if (!isPassed) break;
  }
  const verdict = isPassed ? 'Passed' : `FAILED; the files are in ${options.directory.path}`;
  print(
    `\n${lines.join('\n')}\n\n${verdict} (seed ${options.seed}, ${formatClock(timeline.elapsedMs())}).\n`,
  );
  return isPassed ? 0 : 1;
}

const parsed = parseProgramOptions(
  process.argv.slice(2),
  {
    '--cuts': { from: 1, to: CUTS_MAX },
    '--seed': { from: 0, to: SEED_MAX },
    '--plant': { oneOf: [...INJECTED_BUGS, 'none'] },
    '--folder': 'text',
    '--help': 'flag',
  },
  { short: { '--help': '-h' } },
);
if (!parsed.ok) {
  process.stderr.write(`${parsed.fault}\n${USAGE}`);
  process.exitCode = EXIT_USAGE;
} else if (parsed.value.has('--help')) {
  print(USAGE);
} else {
  const { number, text } = parsed.value;
  const options = {
    directory: demoDirectoryAt(
      resolve(text('--folder') ?? join(PROJECT_DIRECTORY, '.demo-power-cuts')),
    ),
    cuts: number('--cuts') ?? CUTS_DEFAULT,
    seed: number('--seed') ?? randomInt(SEED_MAX),
  };
  await runProgram(() => accept(options, text('--plant')));
}
