/** Collects the answers to a recipe's questions from the options, the password file and the terminal. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import { checkSetupAnswer, type SetupAnswers, type SetupQuestion } from '@holdfast/bootstrap';
import type { CrmShell } from '../core/shell.ts';
import { passwordInFile, askSetupQuestions } from '../core/questions/questions.ts';
import type { NodePair } from '../change/nodes.ts';
import { PASSWORD_OPTION } from '../workloads/common/plan.ts';
import type { Workload } from '../workloads/common/workload.ts';

export type GivenAnswers = {
  /** The answers that were given as options. */
  readonly options: Readonly<Record<string, string | undefined>>;
  readonly passwordFile?: string | undefined;
};

type AnswerSources = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  readonly workload: Workload;
  readonly input: GivenAnswers;
};

export async function collectAnswers(
  { shell, nodes, workload, input }: AnswerSources,
  earlier: SetupAnswers,
): Promise<Result<SetupAnswers, readonly string[]>> {
  const options = givenAnswers(input);
  const password = await readPasswordFile(shell, input.passwordFile);
  if (!password.ok) return password;
  const given = { ...earlier, ...options, ...password.value };
  if (shell.io.ask !== undefined && mayChooseData(given))
    for (const line of await workload.survey(nodes)) shell.io.err(`${line}\n`);
  const names = nodes.map(({ name }) => name);
  const questions = (answers: SetupAnswers): readonly SetupQuestion[] =>
    workload.questions(names, answers);
  const asked = await askSetupQuestions(shell, questions, given);
  // A later answer can invalidate an option. The second pass finds every question answered, and only checks.
  return asked.ok
    ? askSetupQuestions(shell, questions, asked.value)
    : fail(asked.fault.map(onOneLine));
}

/** Checks `given` without asking for missing answers. `known` determines which questions apply. */
export function findInvalidAnswers(
  { nodes, workload }: AnswerSources,
  given: SetupAnswers,
  known: SetupAnswers = given,
): readonly string[] {
  const names = nodes.map(({ name }) => name);
  return workload
    .questions(names, known)
    .flatMap((question) => {
      const answer = given[question.option];
      return answer === undefined ? [] : (checkSetupAnswer(question, answer) ?? []);
    })
    .map(onOneLine);
}

function mayChooseData(given: SetupAnswers): boolean {
  return !('data' in given || 'with' in given || given['disk'] === 'none');
}

/** The answer to a repeated option has several lines. */
export function onOneLine(text: string): string {
  return text.replaceAll('\n', ', ');
}

export function givenAnswers({ options }: GivenAnswers): SetupAnswers {
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value] as const],
    ),
  );
}

export async function readPasswordFile(
  shell: CrmShell,
  path: string | undefined,
): Promise<Result<SetupAnswers, readonly string[]>> {
  if (path === undefined) return ok({});
  try {
    const password = passwordInFile(await shell.io.readFile(path));
    return ok({ [PASSWORD_OPTION]: password });
  } catch (cause) {
    return fail([`--password-file ${path} cannot be read: ${errorMessage(cause)}`]);
  }
}
