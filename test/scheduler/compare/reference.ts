/** Runs the installed `crm_simulate` in the same way as Pacemaker's regression suite does. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export type Outcome = {
  /** The actions and their dependencies, in Graphviz format. */
  readonly dot: string;
  readonly scores: string;
  readonly summary: string;
};

const PROGRAM = 'crm_simulate';
const TIME_MS_MAX = 20_000;

type Ended = { readonly ok: boolean; readonly out: string; readonly err: string };

function run(args: readonly string[], folder: string): Promise<Ended> {
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC', CIB_shadow_dir: folder };
  return new Promise((resolve) => {
    execFile(
      PROGRAM,
      args,
      { env, timeout: TIME_MS_MAX, maxBuffer: 1 << 26 },
      (error, out, err) => {
        resolve({ ok: error === null, out, err });
      },
    );
  });
}

/** Returns the version of `crm_simulate`, or undefined if it is not installed. */
export async function referenceVersion(folder: string): Promise<string | undefined> {
  const { ok, out } = await run(['--version'], folder);
  return ok ? /\d+\.\d+\.\d+/.exec(out)?.[0] : undefined;
}

export type Question = {
  readonly text: string;
  /** Working directory, which only one call may use at a time. */
  readonly folder: string;
  /** Whether to produce the summary, which requires a second run. */
  readonly wantsSummary?: boolean;
  /** Additional options that inject simulated events. */
  readonly options?: readonly string[];
};

/** Returns Pacemaker's result, or undefined if it rejects the input or reports an invalid transition. */
export async function askReference({
  text,
  folder,
  wantsSummary = true,
  options = [],
}: Question): Promise<Outcome | undefined> {
  const input = join(folder, 'input.xml');
  const drawing = join(folder, 'graph.dot');
  writeFileSync(input, text);
  const decided = await run(['-x', input, '-D', drawing, '-sSQ', ...options], folder);
  if (!decided.ok || /invalid transition/i.test(decided.err)) return undefined;
  const told = wantsSummary ? await run(['-x', input, '-S', ...options], folder) : undefined;
  return { dot: readFileSync(drawing, 'utf8'), scores: decided.out, summary: told?.out ?? '' };
}
