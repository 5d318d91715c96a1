/** Runs local programs to completion and captures their output. */
import { execFile } from 'node:child_process';
import { CIB_FILE_VARIABLES } from '@holdfast/cib';
import { timerDelayMs } from '@holdfast/base';

export type HostProgramOutput = {
  /** The exit code, or undefined if the program does not exist or was killed by a signal. */
  readonly code: number | undefined;
  readonly stdout: Buffer;
  readonly stderr: string;
};

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
const TIMEOUT_MS = 60_000;

export function runHostProgramWithInput(
  file: string,
  words: readonly string[],
  input: string | Uint8Array,
  timeoutMs = TIMEOUT_MS,
): Promise<HostProgramOutput> {
  const options = {
    encoding: 'buffer',
    timeout: timerDelayMs(timeoutMs),
    maxBuffer: OUTPUT_BYTES_MAX,
    env: { ...hostEnvironment(), LC_ALL: 'C' },
  } as const;
  return new Promise((resolve) => {
    const child = execFile(file, words, options, (fault, stdout, stderr) => {
      const code = fault === null ? 0 : typeof fault.code === 'number' ? fault.code : undefined;
      const said = stderr.toString('utf8');
      resolve({ code, stdout, stderr: said === '' && fault !== null ? fault.message : said });
    });
    // Ignore write errors, because the program may exit before reading its input or may never have started.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}

/**
 * Returns the environment without the CIB file variables, so that programs query the live cluster even while this
 * shell works on a copy.
 */
function hostEnvironment(): NodeJS.ProcessEnv {
  const variables = Object.entries(process.env);
  return Object.fromEntries(variables.filter(([name]) => !CIB_FILE_VARIABLES.includes(name)));
}

export async function runHostProgram(
  file: string,
  words: readonly string[],
  timeoutMs?: number,
): Promise<Omit<HostProgramOutput, 'stdout'> & { readonly stdout: string }> {
  const end = await runHostProgramWithInput(file, words, '', timeoutMs);
  return { ...end, stdout: end.stdout.toString('utf8') };
}
