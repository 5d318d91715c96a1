/** Finds the finished setup that the options name, and compares them with it. */
import { answerSetupUnattended } from '@holdfast/bootstrap';
import type { XmlElement } from '@holdfast/cib';
import { fail } from '@holdfast/base';
import { SHELL_EXIT_USAGE } from '../core/shell.ts';
import { findInvalidAnswers, givenAnswers, onOneLine, readPasswordFile } from './answers.ts';
import type { Session } from './session.ts';
import {
  compareSetup,
  type FinishedSetup,
  type SetupDifference,
} from '../workloads/common/setting.ts';
import type { Outcome } from '../change/plan.ts';

export async function findSetup(
  { nodes, workload, input }: Session,
  cib: XmlElement,
): Promise<FinishedSetup | undefined> {
  const names = nodes.map(({ name }) => name);
  const given = givenAnswers(input);
  const { answers } = answerSetupUnattended((known) => workload.questions(names, known), given);
  return await workload.readSetup({ nodes, cib, answers, given });
}

/** Also reports the differences. */
export async function findDifferences(
  session: Session,
  setup: FinishedSetup,
): Promise<Outcome<readonly SetupDifference[]>> {
  const { shell, input, differs } = session;
  const password = await readPasswordFile(shell, input.passwordFile);
  if (!password.ok) return fail({ errors: password.fault, code: SHELL_EXIT_USAGE });
  const given = { ...givenAnswers(input), ...password.value };
  const invalid = findInvalidAnswers(session, given);
  if (invalid.length > 0) return fail({ errors: invalid, code: SHELL_EXIT_USAGE });
  const found = await compareSetup(setup, given);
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
