/** Finds the finished setup that the options name, and compares them with it. */
import type { XmlElement } from '@holdfast/cib';
import { fail, ok, type Result } from '@holdfast/base';
import { SHELL_EXIT_USAGE } from '../core/shell.ts';
import { findInvalidAnswers, readPasswordFile, withDefaults } from './answers.ts';
import type { Session } from './session.ts';
import { type FinishedSetup, type Mismatch, valueSetting } from '../workloads/common/setting.ts';
import type { Outcome } from '../change/plan.ts';
import { onOneLine, textOf } from './option-texts.ts';
import type { Workload } from '../workloads/common/workload.ts';
import type { Difference } from '../core/change-report.ts';
import { type AnyAnswers, optionName } from '../workloads/common/answers.ts';

export type SetupDifference = Pick<Mismatch, 'fix' | 'update'> & {
  readonly key: string;
  readonly difference: Difference;
};

export async function findSetup(
  session: Session,
  cib: XmlElement,
): Promise<FinishedSetup | undefined> {
  const { nodes, workload, given } = session;
  return await workload.readSetup({ nodes, cib, answers: withDefaults(session), given });
}

export async function compareSetup(
  workload: Pick<Workload, 'options'>,
  { name, settings, unstored }: FinishedSetup,
  given: AnyAnswers,
): Promise<Result<readonly SetupDifference[], string>> {
  const all: FinishedSetup['settings'] = { name: valueSetting(name), ...settings };
  const found: SetupDifference[] = [];
  for (const [key, value] of Object.entries(given)) {
    if (value === undefined || unstored.includes(key)) continue;
    const setting = optionName(key);
    const compared = await (all[key] ?? valueSetting(undefined))(value);
    if (!compared.ok) return fail(`--${setting} cannot be compared: ${compared.fault}`);
    if (compared.value === undefined) continue;
    const { current, requested = textOf(workload, key, value), fix, update } = compared.value;
    const text = current === undefined ? null : textOf(workload, key, current);
    found.push({ key, difference: { setting, current: text, requested }, fix, update });
  }
  return ok(found);
}

/** Also reports the differences. */
export async function findDifferences(
  session: Session,
  setup: FinishedSetup,
): Promise<Outcome<readonly SetupDifference[]>> {
  const { shell, workload, input, differs } = session;
  const password = await readPasswordFile(shell, input.passwordFile);
  if (!password.ok) return fail({ errors: password.fault, code: SHELL_EXIT_USAGE });
  const given = { ...session.given, ...password.value };
  const invalid = findInvalidAnswers(session, given);
  if (invalid.length > 0) return fail({ errors: invalid, code: SHELL_EXIT_USAGE });
  const found = await compareSetup(workload, setup, given);
  if (!found.ok) return found;
  differs(
    found.value.map(({ difference: { setting, current, requested } }) => ({
      setting,
      current: current === null ? null : onOneLine(current),
      requested: requested === null ? null : onOneLine(requested),
    })),
  );
  return found;
}

export function changeAdvice(name: string, found: readonly SetupDifference[]): readonly string[] {
  const again = `set it up again after crm setup remove ${name}, which stops it and reports how to reuse its data`;
  return [...new Set(found.map(({ fix }) => fix))].map((fix) => {
    const options = found
      .filter((each) => each.fix === fix)
      .map(({ difference }) => `--${difference.setting}`);
    return `to change ${options.join(', ')} of ${name}, ${fix ?? again}`;
  });
}
