/** Setup questions, each of which can be answered in advance with a command-line option. */

/** Answers keyed by option name without leading dashes, such as `fence-address`. */
export type SetupAnswers = Readonly<Record<string, string>>;

export type SetupQuestion = {
  /** The option that answers the question, such as `fence-address`. */
  readonly option: string;
  readonly text: string;
  /** The default answer, used if the user just presses Enter or setup runs non-interactively. */
  readonly proposal?: string | undefined;
  /** Whether the default is the only sensible answer. If so, the question is skipped even on a terminal. */
  readonly isSettled?: boolean;
  readonly choices?: readonly { readonly word: string; readonly help: string }[];
  /**
   * Whether the answer is hidden while it is being typed. The option then takes the name of a file that contains the
   * answer.
   */
  readonly isSecret?: boolean;
  /** The option that names an HTTPS server. If there is no default, the user is shown that server's fingerprint. */
  readonly certificateOf?: string;
  /** The device whose outlets the user is shown before this question. */
  readonly outletsOf?: { readonly agent: string; readonly parameters: SetupAnswers } | undefined;
  /** Returns an error message if the answer is invalid, or undefined if it is valid. */
  readonly check?: (answer: string) => string | undefined;
};

/** Validates an answer. Returns an error message, or undefined if the answer is valid. */
export function checkSetupAnswer(question: SetupQuestion, answer: string): string | undefined {
  const fault = checkPromptedAnswer(question, answer);
  if (fault === undefined) return undefined;
  return `--${question.option}${answer === '' ? ':' : ''} ${fault}`;
}

/** Like `checkSetupAnswer`, but the error does not name the option, because the answer was typed at a prompt. */
export function checkPromptedAnswer(question: SetupQuestion, answer: string): string | undefined {
  const { choices, check } = question;
  if (answer === '') return 'a value is required';
  if (choices !== undefined && !choices.some(({ word }) => word === answer)) {
    const words = choices.map(({ word }) => word).join(', ');
    return `${answer}: choose one of ${words}`;
  }
  const wrong = check?.(answer);
  return wrong === undefined ? undefined : `${question.isSecret === true ? '…' : answer}: ${wrong}`;
}

/**
 * Answers the questions non-interactively by accepting their defaults. `missing` lists the remaining questions, as
 * far as they can be determined without further answers.
 */
export function answerSetupUnattended(
  questionsFor: (answers: SetupAnswers) => readonly SetupQuestion[],
  given: SetupAnswers,
): { readonly answers: SetupAnswers; readonly missing: readonly SetupQuestion[] } {
  let answers = given;
  for (;;) {
    const open = questionsFor(answers).filter(({ option }) => answers[option] === undefined);
    const next = open.find(({ proposal }) => proposal !== undefined);
    if (next?.proposal === undefined) return { answers, missing: open };
    answers = { ...answers, [next.option]: next.proposal };
  }
}

export function faultOfHost(answer: string): string | undefined {
  return /^([\w.-]+|\[?[\da-f]*:[\da-f]*:[\da-f:.]*\]?)$/i.test(answer)
    ? undefined
    : 'enter a host name or an address, without https:// or a port';
}
