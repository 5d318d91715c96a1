/** Runs commands within the time limit of an operation. */
import {
  type Context,
  describeFailedCommand,
  fail,
  type HostSystem,
  ok,
  type Result,
} from '@holdfast/agent';
import { type ComposeSettings, engineCommand } from '@holdfast/compose';

export type Operation = {
  readonly context: Omit<Context<never>, 'parameters'>;
  readonly system: HostSystem;
  readonly settings: ComposeSettings;
  /** Overrides the grace period of every container. */
  readonly graceMs: number | undefined;
  readonly remainingMs: () => number;
};

/** Returns the operation with an earlier deadline. */
export function within(operation: Operation, limitMs: number): Operation {
  const reserveMs = Math.max(0, operation.remainingMs() - limitMs);
  return { ...operation, remainingMs: () => operation.remainingMs() - reserveMs };
}

/** Compose is a child of the engine's client. A timeout kills both, so that nothing starts containers afterwards. */
export async function runCommand(
  { context, remainingMs }: Operation,
  words: readonly string[],
): Promise<Result<string, string>> {
  const limitMs = Math.floor(remainingMs());
  if (limitMs <= 0) return fail('timed out');
  const ran = await context.run(words, {
    directory: '/',
    timeoutMs: limitMs,
    abandonsOnTimeout: true,
    killsChildren: true,
  });
  if (ran.code === 0) return ok(ran.stdout);
  if (remainingMs() < 100) return fail('timed out');
  // Podman appends the exit status of its provider to the actual error.
  return fail(
    describeFailedCommand({ ...ran, stderr: ran.stderr.replace(/\nError: executing .*/, '') }),
  );
}

export async function runEngine(
  operation: Operation,
  ...words: readonly string[]
): Promise<Result<string, string>> {
  const { engine } = operation.settings;
  const output = await runCommand(operation, engineCommand(engine, ...words));
  return output.ok ? output : fail(`${engine} ${words[0] ?? ''} failed: ${output.fault}`);
}

/** Returns false if the operation has no time left, or has been canceled. */
export async function pause({ context, remainingMs }: Operation, ms: number): Promise<boolean> {
  if (remainingMs() <= ms) return false;
  await context.sleep(ms);
  return !context.signal.aborted;
}
