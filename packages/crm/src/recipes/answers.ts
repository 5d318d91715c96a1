/** Collects the answers to a recipe's questions from the options, the password file and the terminal. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { answerSetupUnattended, type SetupAnswers, type SetupQuestion } from '@holdfast/bootstrap';
import type { CrmShell } from '../core/shell.ts';
import { askSetupQuestions, invalidOptions, passwordInFile } from '../core/questions/questions.ts';
import type { Session } from './session.ts';
import { answersOf, onOneLine, textQuestions, textsOf } from './option-texts.ts';
import type { AnyAnswers } from '../workloads/common/answers.ts';

/** `earlier` holds the answers of an interrupted setup, which the command line can override. */
export async function collectAnswers(
  session: Session,
  earlier: AnyAnswers,
): Promise<Result<AnyAnswers, readonly string[]>> {
  const { shell, nodes, workload, input } = session;
  const password = await readPasswordFile(shell, input.passwordFile);
  if (!password.ok) return password;
  const given = { ...earlier, ...session.given, ...password.value };
  if (shell.io.ask !== undefined)
    for (const line of await workload.survey(nodes, given)) shell.io.err(`${line}\n`);
  const questions = questionsOf(session);
  const asked = await askSetupQuestions(shell, questions, textsOf(workload, given));
  if (!asked.ok) return fail(asked.fault.map(onOneLine));
  const mayAsk = shell.io.ask !== undefined && !input.yes;
  const more = mayAsk ? await workload.followUp?.(nodes, answersOf(workload, asked.value)) : [];
  const later = textQuestions({ ...workload, questions: () => more ?? [] }, [], {});
  // A later answer can invalidate an option, so the second pass checks the earlier answers again.
  const checked = await askSetupQuestions(
    shell,
    (texts) => [...later, ...questions(texts)],
    asked.value,
  );
  return checked.ok ? ok(answersOf(workload, checked.value)) : checked;
}

/** Returns the given options, and the defaults that follow from them. */
export function withDefaults(session: Session): AnyAnswers {
  const { workload, given } = session;
  const { answers } = answerSetupUnattended(questionsOf(session), textsOf(workload, given));
  return answersOf(workload, answers);
}

/** Checks `given` without asking for missing answers. `known` determines which questions apply. */
export function findInvalidAnswers(
  session: Session,
  given: AnyAnswers,
  known: AnyAnswers = given,
): readonly string[] {
  const { workload } = session;
  const questions = questionsOf(session)(textsOf(workload, known));
  return invalidOptions(questions, textsOf(workload, given)).map(onOneLine);
}

function questionsOf({
  nodes,
  workload,
}: Session): (texts: SetupAnswers) => readonly SetupQuestion[] {
  const names = nodes.map(({ name }) => name);
  return (texts) => textQuestions(workload, names, texts);
}

export async function readPasswordFile(
  shell: CrmShell,
  path: string | undefined,
): Promise<Result<AnyAnswers, readonly string[]>> {
  if (path === undefined) return ok({});
  try {
    const password = passwordInFile(await shell.io.readFile(path));
    return ok({ password });
  } catch (cause) {
    return fail([`--password-file ${path} cannot be read: ${errorMessage(cause)}`]);
  }
}
