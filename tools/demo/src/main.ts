/** `npm start`: runs the failover demonstration. The options are described in `USAGE`. */
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseProgramOptions } from '@holdfast/base/options';
import { openDashboards } from './dashboard.ts';
import { canShowLiveDisplay, openLiveDisplay } from './display/live.ts';
import { formatClock, renderLine } from './display/style.ts';
import { drawSummary } from './display/summary.ts';
import { absolutePath, DEFAULT_DIRECTORY, type DemoDirectory, demoDirectoryAt } from './paths.ts';
import { describePlayground, displayPath, installPlayground } from './playground.ts';
import { cleanUpWhenInterrupted, EXIT_USAGE, runProgram } from './program.ts';
import { type DemoReport, formatPromiseTable, isTimeLimit, TABLE_WIDTH } from './report.ts';
import { clearStaleDemo, type DemoResult, runDemo } from './run.ts';
import { DEMO_STEPS } from './story.ts';
import { formatEvent, startTimeline } from './timeline.ts';

const USAGE = `npm start [-- OPTIONS]: demonstrate that a shop's till and its data survive failures

  --json         print the report as a JSON object on the last line
  --plain        print every event and check instead of the live picture, as in a pipe
  --keep         leave the cluster running, and show commands to try
  --stop         stop a cluster that was left running
  --steps N      run only the first N of ${DEMO_STEPS.length} steps; use 2 with --keep for a cluster to experiment with
  --folder DIR   store all files in DIR instead of .demo
`;

/** npm runs a script in the project directory, and passes the directory of the user's shell in INIT_CWD. */
const SHELL_DIRECTORY = process.env['INIT_CWD'] ?? process.cwd();

type Flags = {
  readonly json: boolean;
  readonly plain: boolean;
  readonly keep: boolean;
  readonly stop: boolean;
  readonly folder: DemoDirectory;
  readonly steps: number;
};

function print(text: string): void {
  process.stdout.write(text);
}

async function stop(directory: DemoDirectory): Promise<number> {
  const wasRunning = await clearStaleDemo(directory, startTimeline());
  print(wasRunning ? 'The cluster has been stopped.\n' : 'There is no cluster to stop.\n');
  return 0;
}

async function demonstrate({ folder, keep, steps, plain, json }: Flags): Promise<number> {
  const timeline = startTimeline();
  const interrupted = cleanUpWhenInterrupted(folder);
  const isLive = !plain && canShowLiveDisplay(process.stdout);
  const display = isLive ? openLiveDisplay(process.stdout, timeline, steps + 1) : undefined;
  interrupted.addEventListener('abort', () => display?.close());
  timeline.subscribe((event) => {
    if (!isLive && !interrupted.aborted) print(formatEvent(event));
  });
  const onSnapshot = display?.show ?? (() => undefined);
  const result = await runDemo({ folder, keep, steps, timeline, onSnapshot }).finally(() =>
    display?.close(),
  );
  if (interrupted.aborted) return 1;
  const { report, kept } = result;
  const [log, page] = [folder.log, folder.page].map((path) =>
    displayPath(absolutePath(path), SHELL_DIRECTORY),
  );
  print(`\n${formatTable(result, isLive)}\n\n`);
  print(formatVerdict(report, timeline.elapsedMs()));
  print(`Details:  ${log ?? ''}\nTimeline: ${page ?? ''}\n`);
  if (kept !== undefined) {
    installPlayground(kept);
    print(describePlayground(folder, SHELL_DIRECTORY));
    print(await openDashboards(kept));
  }
  if (json) print(`${JSON.stringify(report)}\n`);
  return report.held ? 0 : 1;
}

function formatVerdict({ steps, held }: DemoReport, elapsedMs: number): string {
  const duration = `The run took ${formatClock(elapsedMs)}.`;
  if (held) return `All checks passed. ${duration}\n`;
  const isOnlyLate = steps.every((row) => row.held || isTimeLimit(row));
  const load = (loadavg()[0] ?? 0).toFixed(1);
  const hint = `Only time limits were missed. They assume an idle machine; the load is ${load}.\n`;
  return `Some checks FAILED. ${duration}\n${isOnlyLate ? hint : ''}`;
}

function formatTable({ report, summaries }: DemoResult, isLive: boolean): string {
  const { stdout } = process;
  const width = stdout.isTTY && stdout.columns > 0 ? stdout.columns : TABLE_WIDTH;
  if (!isLive) return formatPromiseTable(report.steps, width);
  return drawSummary(report.steps, summaries, width - 1)
    .map((line) => renderLine(line, width - 1, stdout.hasColors()))
    .join('\n');
}

function readFlags(): Flags | 'help' | undefined {
  const parsed = parseProgramOptions(
    process.argv.slice(2),
    {
      '--json': 'flag',
      '--plain': 'flag',
      '--keep': 'flag',
      '--stop': 'flag',
      '--steps': { from: 2, to: DEMO_STEPS.length },
      '--folder': 'text',
      '--help': 'flag',
    },
    { short: { '--help': '-h' } },
  );
  if (!parsed.ok) {
    process.stderr.write(`${parsed.fault}\n`);
    return undefined;
  }
  const { has, number, text } = parsed.value;
  if (has('--help')) return 'help';
  return {
    json: has('--json'),
    plain: has('--plain'),
    keep: has('--keep'),
    stop: has('--stop'),
    steps: number('--steps') ?? DEMO_STEPS.length,
    folder: demoDirectoryAt(resolve(text('--folder') ?? DEFAULT_DIRECTORY)),
  };
}

const flags = readFlags();
if (flags === 'help') {
  print(USAGE);
} else if (flags === undefined) {
  process.stderr.write(USAGE);
  process.exitCode = EXIT_USAGE;
} else {
  await runProgram(() => (flags.stop ? stop(flags.folder) : demonstrate(flags)));
}
