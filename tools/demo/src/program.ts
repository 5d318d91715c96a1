/** The start and the end of a program that runs a lab cluster. */
import { existsSync } from 'node:fs';
import { DemoRefusal } from './demo-cluster.ts';
import { PROJECT_DIRECTORY, type DemoDirectory } from './paths.ts';
import { endRun, findRun } from './record.ts';

export const EXIT_USAGE = 64;

const SIGNALS = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const;

/** Runs `main` in the project directory, and turns its result or its error into the exit code. */
export async function runProgram(main: () => Promise<number>): Promise<void> {
  process.stdout.on('error', () => undefined);
  try {
    if (!existsSync('/proc/self/stat'))
      throw new DemoRefusal('The demonstration needs Linux: it finds processes through /proc.');
    process.chdir(PROJECT_DIRECTORY);
    // Every process on the simulated hosts would parse these certificates at startup, which lengthens each outage.
    delete process.env['NODE_EXTRA_CA_CERTS'];
    process.exitCode = await main();
  } catch (cause) {
    process.stderr.write(`${describe(cause)}\n`);
    process.exitCode = 1;
  }
}

/**
 * Terminates all processes of the cluster on a signal, and exits. A second signal does not interrupt the cleanup.
 * Returns a signal that is aborted when the cleanup starts: the running step then fails, which must not be reported.
 */
export function cleanUpWhenInterrupted(directory: DemoDirectory): AbortSignal {
  const controller = new AbortController();
  for (const [signal, code] of Object.entries(SIGNALS)) {
    process.on(signal, () => {
      if (controller.signal.aborted) return;
      controller.abort();
      process.stdout.write('\ninterrupted; shutting everything down\n');
      const found = findRun(directory.record);
      const ended = found.kind === 'left-over' ? endRun(directory.record, found.record) : undefined;
      void Promise.resolve(ended).finally(() => process.exit(code));
    });
  }
  return controller.signal;
}

function describe(cause: unknown): string {
  if (cause instanceof DemoRefusal) return cause.message;
  return cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
}
