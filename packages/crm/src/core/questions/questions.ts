/**
 * Collects the answers that a setup needs. On a terminal, the user is prompted for each answer in turn; otherwise
 * there are no prompts.
 */
import { fail, ok, type Result } from '@holdfast/base';
import {
  answerSetupUnattended,
  checkPromptedAnswer,
  checkSetupAnswer,
  type SetupAnswers,
  type SetupQuestion,
} from '@holdfast/bootstrap';
import { askWithin, LONG_COUNTDOWN_MS } from '../countdown.ts';
import { type CrmShell, printShellInfo } from '../shell.ts';
import { readPresentedFingerprint } from '../../host/presented-certificate.ts';
import { outletPrinter, printOutlets } from './outlets.ts';

type QuestionsFor = (answers: SetupAnswers) => readonly SetupQuestion[];

export const GIVEN_UP = 'nothing was done';
/** A script for 0.4.0 gives every option of a recipe except this one. */
const LATER_OPTION = 'check';

/**
 * Returns the answers to all questions. `given` holds those from command-line options; invalid ones are reported
 * before any prompt.
 */
export async function askSetupQuestions(
  shell: CrmShell,
  questionsFor: QuestionsFor,
  given: SetupAnswers,
): Promise<Result<SetupAnswers, readonly string[]>> {
  // A joining node inherits its fencing method. A second supply must never be ignored, even if --fence is omitted.
  const hasSecondSupply = 'fence-second-plug' in given;
  const checked = hasSecondSupply ? { fence: 'pdu', ...given } : given;
  const unused = unusedOptions(questionsFor(checked), checked);
  if (unused.length > 0) return fail(unused);
  const inherited = questionsFor(checked).find(({ option }) => option === 'fence')?.proposal;
  const faults = invalidOptions(questionsFor({ fence: inherited ?? '', ...checked }), given);
  if (faults.length > 0) return fail(faults);
  return (shell.io.ask === undefined ? unattended : prompted)(shell, questionsFor, given);
}

export function invalidOptions(
  questions: readonly SetupQuestion[],
  given: SetupAnswers,
): readonly string[] {
  return questions.flatMap((question) => {
    const answer = given[question.option];
    return answer === undefined ? [] : (checkSetupAnswer(question, answer) ?? []);
  });
}

async function prompted(
  shell: CrmShell,
  questionsFor: QuestionsFor,
  given: SetupAnswers,
): Promise<Result<SetupAnswers, readonly string[]>> {
  let answers = given;
  let hasUser = false;
  const showOutlets = outletPrinter(shell);
  for (;;) {
    // An answer, such as the fencing method, can change the meaning of the options.
    const faults = invalidOptions(questionsFor(answers), given);
    if (faults.length > 0) return fail(faults);
    const questions = questionsFor(answers);
    const next = questions.find(({ option }) => answers[option] === undefined);
    await showOutlets(questions, next);
    if (next === undefined) return ok(answers);
    const answer =
      next.isSettled === true
        ? next.proposal
        : !hasUser && isOnlyLaterQuestion(next, questions, answers)
          ? await askExpiring(shell, next, next.proposal)
          : await askOne(shell, await withPresentedCertificate(shell, next, answers));
    if (answer === undefined) return fail([GIVEN_UP]);
    hasUser ||= next.isSettled !== true;
    answers = { ...answers, [next.option]: answer };
  }
}

function isOnlyLaterQuestion(
  next: SetupQuestion,
  questions: readonly SetupQuestion[],
  answers: SetupAnswers,
): boolean {
  const open = questions.filter((each) => !(each.option in answers) && each.isSettled !== true);
  return next.option === LATER_OPTION && open.length === 1;
}

/** Returns `fallback` if the question gets no answer in time, and undefined if the user cancels. */
export async function askExpiring(
  shell: CrmShell,
  question: SetupQuestion,
  fallback: string | undefined,
): Promise<string | undefined> {
  if (shell.isDialogue) return askOne(shell, question);
  printShellInfo(shell, `the next question is skipped after ${LONG_COUNTDOWN_MS / 1000}s`);
  const typed = await askWithin(shell, promptFor(shell, question), LONG_COUNTDOWN_MS);
  if (typed === undefined) return fallback;
  return validAnswer(shell, question, typed) ?? askOne(shell, question);
}

/** Returns an error for each option that no question uses, such as `--fence-plug` with `--fence manual`. */
function unusedOptions(
  questions: readonly SetupQuestion[],
  given: SetupAnswers,
): readonly string[] {
  if (given['fence'] === undefined) return [];
  const known = new Set(questions.map(({ option }) => option));
  return Object.keys(given)
    .filter((option) => !known.has(option))
    .map((option) =>
      given['fence'] === 'pdu' && option.includes('second-')
        ? `--${option} needs the addresses of both PDUs: --fence-address FIRST,SECOND`
        : `--${option} does not apply to --fence ${given['fence'] ?? ''}`,
    );
}

async function unattended(
  shell: CrmShell,
  questionsFor: QuestionsFor,
  given: SetupAnswers,
): Promise<Result<SetupAnswers, readonly string[]>> {
  const { answers, missing } = answerSetupUnattended(questionsFor, given);
  if (missing.length === 0) return ok(answers);
  for (const question of missing) await printOutlets(shell, question);
  // The fingerprint is only shown. Without a terminal, the user cannot confirm it.
  for (const question of missing) await withPresentedCertificate(shell, question, answers);
  return fail([
    'cannot prompt without a terminal or with --yes; specify these options:',
    ...missing.map(({ option, text, choices }) => {
      const words = choices === undefined ? '' : ` (${choices.map(({ word }) => word).join(', ')})`;
      return `  --${option}: ${text}${words}`;
    }),
  ]);
}

/** If the question is about a server's certificate, prints its fingerprint and makes that the default answer. */
async function withPresentedCertificate(
  shell: CrmShell,
  question: SetupQuestion,
  answers: SetupAnswers,
): Promise<SetupQuestion> {
  const host = answers[question.certificateOf ?? ''];
  if (host === undefined || question.proposal !== undefined) return question;
  const presented = await readPresentedFingerprint(host);
  if (!presented.ok) {
    shell.io.err(`WARNING: the certificate of ${host} cannot be read: ${presented.fault}\n`);
    return question;
  }
  shell.io.err(
    `${host} presents a certificate with this SHA-256 fingerprint:\n  ${presented.value}\nCompare it with the fingerprint that the device's own console shows before you accept it.\n`,
  );
  return { ...question, proposal: presented.value };
}

/** Prompts until the answer is valid. Returns undefined if the user cancels. */
async function askOne(shell: CrmShell, question: SetupQuestion): Promise<string | undefined> {
  const prompt = promptFor(shell, question);
  for (;;) {
    const typed = await shell.io.ask?.(prompt, { isSecret: question.isSecret ?? false });
    if (typed === undefined) return undefined;
    const answer = validAnswer(shell, question, typed);
    if (answer !== undefined) return answer;
  }
}

/** Returns the answer that the line selects, or prints the error and returns undefined. */
function validAnswer(shell: CrmShell, question: SetupQuestion, typed: string): string | undefined {
  const { choices = [], proposal = '' } = question;
  const word = typed.trim();
  const answer = word === '' ? proposal : (choices[Number(word) - 1]?.word ?? word);
  const fault = checkPromptedAnswer(question, answer);
  if (fault === undefined) return answer;
  shell.io.err(`${fault}\n`);
  return undefined;
}

/** Prints the choices, if there are any, and returns the prompt. */
function promptFor(shell: CrmShell, question: SetupQuestion): string {
  const { text, choices = [], proposal, isSecret = false } = question;
  const shown = proposal === undefined || isSecret ? '' : ` [${proposal}]`;
  if (choices.length === 0) return `${text}${shown}: `;
  const width = Math.max(...choices.map(({ word }) => word.length));
  shell.io.err(`${text}\n`);
  for (const [index, { word, help }] of choices.entries())
    shell.io.err(`${String(index + 1).padStart(3)}  ${word.padEnd(width)}  ${help}\n`);
  return `Number or name${shown}: `;
}

/** Returns the first line of a password file, which may end with LF, CRLF or CR. */
export function passwordInFile(text: string): string {
  return text.split(/[\r\n]/)[0] ?? '';
}
