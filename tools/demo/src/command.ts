/** `npm start`: runs the failover demonstration. The options are described in `USAGE`. */
import { resolve } from 'node:path';
import { parseProgramOptions } from '@holdfast/base/options';
import { startProgress } from '../../build/progress.mjs';
import { openDashboards } from './dashboard.ts';
import { canShowLiveDisplay, openLiveDisplay } from './display/live.ts';
import { formatClock, renderLine } from './display/style.ts';
import { drawSummary } from './display/summary.ts';
import { absolutePath, DEFAULT_DIRECTORY, type DemoDirectory, demoDirectoryAt } from './paths.ts';
import { describePlayground, displayPath, installPlayground } from './playground.ts';
import { cleanUpWhenInterrupted, EXIT_USAGE, runProgram } from './program.ts';
import { clearStaleDemo, type DemoResult, runDemo } from './run.ts';
import { DEMO_STEPS, type DemoStep, SHORT_STORY } from './story.ts';
import { formatEvent, startTimeline } from './timeline.ts';
import { followWaits } from './waits.ts';

const USAGE = `npm start [-- OPTIONS]: demonstrate that a shop's till and its data survive failures

By default, it starts and configures a cluster, pulls a plug, cuts the link and counts the receipts.

  --all          run all ${DEMO_STEPS.length} steps
  --json         print the report as a JSON object on the last line
  --plain        print every event and check instead of the live picture, as in a pipe
  --keep         leave the cluster running, and show commands to try
  --stop         stop a cluster that was left running
  --steps N      run the first N of all ${DEMO_STEPS.length} steps; use 2 with --keep for a cluster to experiment with
  --folder DIR   store all files in DIR instead of .demo
`;

const NEXT_COMMANDS = `
Next, try:
  npm start -- --keep --steps 2   # a cluster of your own, with a dashboard
`;
const ALL_COMMAND = `  npm start -- --all              # all ${DEMO_STEPS.length} steps, with failing fence devices\n`;
const COLUMNS_DEFAULT = 80;

/** npm runs a script in the project directory, and passes the directory of the user's shell in INIT_CWD. */
const SHELL_DIRECTORY = process.env['INIT_CWD'] ?? process.cwd();

type Flags = {
  readonly json: boolean;
  readonly plain: boolean;
  readonly keep: boolean;
  readonly stop: boolean;
  readonly folder: DemoDirectory;
  readonly steps: readonly DemoStep[];
};

function print(text: string): void {
  process.stdout.write(text);
}

async function stop(directory: DemoDirectory): Promise<number> {
  const progress = startProgress('stopping the cluster');
  const wasRunning = await clearStaleDemo(directory, startTimeline());
  await progress.stop();
  print(wasRunning ? 'The cluster has been stopped.\n' : 'There is no cluster to stop.\n');
  return 0;
}

async function demonstrate({ folder, keep, steps, plain, json }: Flags): Promise<number> {
  const timeline = startTimeline();
  const interrupted = cleanUpWhenInterrupted(folder);
  const isLive = !plain && canShowLiveDisplay(process.stdout);
  const display = isLive ? openLiveDisplay(process.stdout, timeline, steps.length + 1) : undefined;
  interrupted.addEventListener('abort', () => display?.close());
  const progress = isLive ? undefined : startProgress('starting the lab');
  if (progress !== undefined) followWaits(progress.setActivity);
  timeline.subscribe((event) => {
    if (!isLive && !interrupted.aborted) print(formatEvent(event));
    progress?.noteOutput();
  });
  const onSnapshot = display?.show ?? (() => undefined);
  const result = await runDemo({ folder, keep, steps, timeline, onSnapshot }).finally(() =>
    display?.close(),
  );
  await progress?.stop();
  if (interrupted.aborted) return 1;
  printSummary(result, folder, timeline.elapsedMs());
  await printNextCommands(result, steps);
  if (json) print(`${JSON.stringify(result.report)}\n`);
  return result.report.held ? 0 : 1;
}

function printSummary(
  { report, summaries }: DemoResult,
  folder: DemoDirectory,
  elapsedMs: number,
): void {
  const { stdout } = process;
  const width = (stdout.isTTY && stdout.columns > 0 ? stdout.columns : COLUMNS_DEFAULT) - 1;
  const lines = drawSummary(report.steps, summaries, width).map((line) =>
    renderLine(line, width, stdout.isTTY && stdout.hasColors()),
  );
  const verdict = report.held ? 'All checks passed' : 'Some checks FAILED';
  const show = (path: string): string => displayPath(absolutePath(path), SHELL_DIRECTORY);
  print(`\n${lines.join('\n')}\n\n${verdict}. The run took ${formatClock(elapsedMs)}.\n`);
  print(`Details:  ${show(folder.log)}\nTimeline: ${show(folder.page)}\n`);
}

async function printNextCommands(
  { report, kept }: DemoResult,
  steps: readonly DemoStep[],
): Promise<void> {
  if (kept === undefined) {
    if (report.held) print(NEXT_COMMANDS + (steps.length < DEMO_STEPS.length ? ALL_COMMAND : ''));
    return;
  }
  installPlayground(kept);
  print(describePlayground(kept.folder, SHELL_DIRECTORY));
  const progress = startProgress('starting the dashboards');
  const links = await openDashboards(kept);
  await progress.stop();
  print(links);
}

function readFlags(): Flags | 'help' | undefined {
  const parsed = parseProgramOptions(
    process.argv.slice(2),
    {
      '--all': 'flag',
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
    steps: has('--all') || has('--steps') ? DEMO_STEPS.slice(0, number('--steps')) : SHORT_STORY,
    folder: demoDirectoryAt(resolve(text('--folder') ?? DEFAULT_DIRECTORY)),
  };
}

export async function runDemoCommand(): Promise<void> {
  const flags = readFlags();
  if (flags === 'help') {
    print(USAGE);
  } else if (flags === undefined) {
    process.stderr.write(USAGE);
    process.exitCode = EXIT_USAGE;
  } else {
    await runProgram(() => (flags.stop ? stop(flags.folder) : demonstrate(flags)));
  }
}
