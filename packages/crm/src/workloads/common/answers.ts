/**
 * The answers of a recipe, which come from its options and from prompts. Each recipe has its own type for them, whose
 * keys are the options in camel case, as in the input of its command.
 */
import type { SetupQuestion } from '@holdfast/bootstrap';

export type AnswerValue = string | readonly string[] | true;

/** The answers of any recipe, as the code that runs it sees them. */
export type AnyAnswers = Readonly<Record<string, AnswerValue | undefined>> & {
  readonly name?: string | undefined;
  /** The content of `--password-file`. It is never stored. */
  readonly password?: string | undefined;
};

export type OptionKey<Answers> = keyof Answers & string;

/** The answers that are known before the questions have been asked. */
export type Given<Answers> = { readonly [Key in OptionKey<Answers>]?: Answers[Key] | undefined };

/**
 * The form of each option, which determines the type of its answer, and its text in a record or at a prompt. A list of
 * words is a choice. Differences are reported in the order of the table.
 */
export type OptionTable = Readonly<Record<string, keyof Values | readonly string[]>>;

type Values = { text: string; flag: true; lines: readonly string[]; commas: readonly string[] };

type ValueOf<Form> = Form extends keyof Values
  ? Values[Form]
  : Form extends readonly (infer Word)[]
    ? Word
    : never;

/** `Asked` are the options whose questions are always answered. */
export type AnswersTo<Table extends OptionTable, Asked extends keyof Table> = {
  readonly [Key in Asked]: ValueOf<Table[Key]>;
} & { readonly [Key in keyof Table]?: ValueOf<Table[Key]> | undefined };

export type Question<Answers> = {
  readonly [Key in OptionKey<Answers>]: Omit<SetupQuestion, 'option' | 'check'> & {
    readonly option: Key;
    readonly check?: (answer: NonNullable<Answers[Key]>) => string | undefined;
  };
}[OptionKey<Answers>];

export type Questions<Answers> = readonly Question<Answers>[];

/** The answer that declines an option. */
export const NONE = 'none';

export function isNone(list: readonly string[] | undefined): boolean {
  return list?.length === 1 && list[0] === NONE;
}

/** Returns the option of an answer, without its leading dashes. */
export function optionName(key: string): string {
  if (key === 'password') return 'password-file';
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

export function givenKeys<Answers extends object>(answers: Answers): readonly OptionKey<Answers>[] {
  return (Object.keys(answers) as OptionKey<Answers>[]).filter((key) => answers[key] !== undefined);
}

/** Returns the questions that only validate an option, and are never asked. */
export function ifGiven<Asked extends { readonly option: string }>(
  answers: NoInfer<Partial<Record<Asked['option'], unknown>>>,
  questions: readonly Asked[],
): readonly Asked[] {
  return questions.filter(({ option }) => answers[option as Asked['option']] !== undefined);
}

/** Returns questions that reject these options if they are given. */
export function refused<Key extends string>(
  answers: NoInfer<Partial<Record<Key, unknown>>>,
  options: readonly Key[],
  error: string,
): readonly (Omit<SetupQuestion, 'check'> & {
  readonly option: Key;
  readonly check: () => string;
})[] {
  return options
    .filter((option) => answers[option] !== undefined)
    .map((option) => ({
      option,
      text: option,
      isSecret: option === 'password',
      check: () => error,
    }));
}
