/** Questions of a setup, each with an option that answers it beforehand. */

/** By the name of the option, without dashes: `fence-address`. */
export type SetupAnswers = Readonly<Record<string, string>>;

export type SetupQuestion = {
  /** The option that answers it: `fence-address`. */
  readonly option: string;
  readonly text: string;
  /** Taken where only Enter is pressed, or nobody can be asked. */
  readonly proposal?: string | undefined;
  /** The proposal is the only sensible answer: on a terminal it is not asked either. */
  readonly isSettled?: boolean;
  readonly choices?: readonly { readonly word: string; readonly help: string }[];
  /** Not shown while it is typed; the option names a file. */
  readonly isSecret?: boolean;
  /** What is wrong with an answer; undefined: nothing. */
  readonly check?: (answer: string) => string | undefined;
};

/** What is wrong with an answer, in a sentence; undefined: nothing. */
export function checkSetupAnswer(question: SetupQuestion, answer: string): string | undefined {
  const { choices, check, option } = question;
  if (answer === '') return `--${option}: a value is required`;
  if (choices !== undefined && !choices.some(({ word }) => word === answer)) {
    const words = choices.map(({ word }) => word).join(', ');
    return `--${option} ${answer}: choose one of ${words}`;
  }
  const wrong = check?.(answer);
  return wrong === undefined
    ? undefined
    : `--${option} ${question.isSecret === true ? '…' : answer}: ${wrong}`;
}

/**
 * What happens without a terminal: proposals are taken. `missing` are the questions left, all that can be
 * known before they are answered.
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
