/** The context in which the dashboard's data is computed. */
import { fail, ok, type Result } from '@holdfast/base';
import { type EmbeddedCaller, runEmbeddedCommand } from '@holdfast/crm';
import type { RpcFault } from '@holdfast/ipc';

export type Parameters = Readonly<Record<string, string | undefined>>;
export type Outcome<Value> = Result<Value, RpcFault>;
export type Query<Value = unknown> = (
  caller: EmbeddedCaller,
  parameters: Parameters,
) => Promise<Outcome<Value>>;

const EXIT_FAULTS: Readonly<Record<number, RpcFault['code']>> = {
  77: 'forbidden',
  102: 'unreachable',
  103: 'stale',
};

export function invalid(message: string): Outcome<never> {
  return fail({ code: 'invalid', message });
}

/** Returns a parameter that names an object. The shell cannot mistake such a name for an option or for two words. */
export function nameIn(parameters: Parameters, key: string): Outcome<string> {
  const value = parameters[key] ?? '';
  return /^[^\s-]\S*$/.test(value) ? ok(value) : invalid(`${key}: expected a name`);
}

/** Runs a `crm` command, and returns its output. `accepted` lists the exit codes other than 0 that are not errors. */
export async function crm(
  caller: EmbeddedCaller,
  words: readonly string[],
  accepted: readonly number[] = [],
): Promise<Outcome<{ readonly out: string; readonly err: string }>> {
  const { code, out, err } = await runEmbeddedCommand(caller, words);
  if (code === 0 || accepted.includes(code)) return ok({ out, err });
  return fail({
    code: EXIT_FAULTS[code] ?? 'invalid',
    message: err.replace(/^ERROR: /gm, '').trim(),
  });
}

/** Returns the output of a command, or its error message. */
export async function crmText(caller: EmbeddedCaller, words: readonly string[]): Promise<string> {
  const output = await crm(caller, words);
  return output.ok ? output.value.out.trimEnd() : output.fault.message;
}
