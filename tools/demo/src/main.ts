/** `npm start`: runs the failover demonstration. The options are described in `USAGE`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseProgramOptions } from '@holdfast/base/options';
import { type DemoDirectory, demoDirectoryAt, PROJECT_DIRECTORY } from './paths.ts';
import { endRun, findRun } from './record.ts';
import { formatPromiseTable, type DemoReport } from './report.ts';
import { clearStaleDemo, runDemo, DEMO_STEPS } from './run.ts';
import { startTimeline } from './timeline.ts';
import { DemoRefusal } from './demo-cluster.ts';

const USAGE = `npm start [-- OPTIONS]: demonstrate failover of one service between two nodes

  --json         print the report as a JSON object on the last line
  --keep         leave the cluster running, and show commands to try
  --stop         stop a cluster that was left running
  --steps N      run only the first N steps; use 2 with --keep for a cluster to experiment with
  --folder DIR   store all files in DIR instead of .demo
`;
const EXIT_USAGE = 64;
const DIRECTORY = join(PROJECT_DIRECTORY, '.demo');
const WIDTH_DEFAULT = 132;
const SIGNALS = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const;

type Flags = {
  readonly json: boolean;
  readonly keep: boolean;
  readonly stop: boolean;
  readonly folder: string;
  readonly steps: number;
};

async function main(flags: Flags): Promise<number> {
  const timeline = startTimeline((text) => process.stdout.write(text), process.stdout.isTTY);
  const folder = demoDirectoryAt(flags.folder);
  if (!existsSync('/proc/self/stat')) {
    process.stderr.write('The demonstration needs Linux: it finds processes through /proc.\n');
    return 1;
  }
  if (flags.stop) {
    process.chdir(PROJECT_DIRECTORY);
    const was = await clearStaleDemo(folder, timeline);
    process.stdout.write(
      was ? 'The cluster has been stopped.\n' : 'There is no cluster to stop.\n',
    );
    return 0;
  }
  process.chdir(PROJECT_DIRECTORY);
  cleanUpWhenInterrupted(folder);
  const report = await runDemo({ folder, keep: flags.keep, steps: flags.steps, timeline });
  print(report, flags);
  return report.held ? 0 : 1;
}

function print(report: DemoReport, flags: Flags): void {
  const width = process.stdout.isTTY ? process.stdout.columns : WIDTH_DEFAULT;
  process.stdout.write(`\n${formatPromiseTable(report.steps, width)}\n\n`);
  process.stdout.write(report.held ? 'All checks passed.\n' : 'Some checks FAILED.\n');
  if (flags.keep && report.held) process.stdout.write(playWith(flags.folder));
  if (flags.json) process.stdout.write(`${JSON.stringify(report)}\n`);
}

function playWith(directory: string): string {
  const at = demoDirectoryAt(directory);
  const crm = (node: 'haone' | 'hatwo', words: string): string =>
    `  HOLDFAST_ROOT=${at.root(node)} node packages/crm/dist/main.js ${words}\n`;
  return [
    '\nThe cluster is still running. From the project directory:\n',
    crm('haone', 'status'),
    crm('haone', 'configure show'),
    crm('hatwo', 'node standby haone'),
    crm('hatwo', 'node online haone'),
    crm('hatwo', 'fence status'),
    `Stop it with: npm start -- --stop${directory === DIRECTORY ? '' : ` --folder ${directory}`}\n`,
  ].join('');
}

/** Terminates all processes on a signal. A second signal does not interrupt the cleanup. */
function cleanUpWhenInterrupted(directory: DemoDirectory): void {
  let isEnding = false;
  for (const [signal, code] of Object.entries(SIGNALS)) {
    process.on(signal, () => {
      if (isEnding) return;
      isEnding = true;
      process.stdout.write('\ninterrupted; shutting everything down\n');
      const found = findRun(directory.record);
      const ended = found.kind === 'left-over' ? endRun(directory.record, found.record) : undefined;
      void Promise.resolve(ended).finally(() => process.exit(code));
    });
  }
  process.stdout.on('error', () => undefined);
}

function readFlags(): Flags | 'help' | undefined {
  const parsed = parseProgramOptions(
    process.argv.slice(2),
    {
      '--json': 'flag',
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
    keep: has('--keep'),
    stop: has('--stop'),
    steps: number('--steps') ?? DEMO_STEPS.length,
    folder: text('--folder') ?? DIRECTORY,
  };
}

function describe(cause: unknown): string {
  if (cause instanceof DemoRefusal) return cause.message;
  return cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
}

const flags = readFlags();
if (flags === 'help') {
  process.stdout.write(USAGE);
} else if (flags === undefined) {
  process.stderr.write(USAGE);
  process.exitCode = EXIT_USAGE;
} else {
  try {
    process.exitCode = await main(flags);
  } catch (cause) {
    process.stderr.write(`${describe(cause)}\n`);
    process.exitCode = 1;
  }
}
