/**
 * Converts between the typed answers of a recipe and their texts, which prompts, reports and records use. A record must
 * stay readable for other releases, so an option never changes its form.
 */
import { ownValue } from '@holdfast/base';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import type { Workload } from '../workloads/common/workload.ts';
import { type AnswerValue, type AnyAnswers, optionName } from '../workloads/common/answers.ts';

type Forms = Pick<Workload, 'options'>;

/** A command's input also has empty lists and `false` for the options that are not given. */
export type OptionValue = AnswerValue | false | undefined;

/** This is safe as long as the workload only receives answers that `answersOf` has read with its own options. */
export function withAnyAnswers<Answers>(workload: Workload<Answers>): Workload {
  return workload as unknown as Workload;
}

export function textOf({ options }: Forms, key: string, value: AnswerValue): string {
  if (typeof value === 'string') return value;
  return value === true ? 'yes' : value.join(ownValue(options, key) === 'lines' ? '\n' : ',');
}

function valueOf({ options }: Forms, key: string, text: string): AnswerValue {
  const form = ownValue(options, key);
  if (form === 'lines' || form === 'commas') return text.split(form === 'lines' ? '\n' : ',');
  return form === 'flag' ? true : text;
}

export function textsOf(
  forms: Forms,
  answers: Readonly<Record<string, OptionValue>>,
): SetupAnswers {
  return Object.fromEntries(
    Object.entries(answers).flatMap(([key, value = false]) =>
      value === false || (typeof value === 'object' && value.length === 0)
        ? []
        : [[optionName(key), textOf(forms, key, value)] as const],
    ),
  );
}

/** Leaves out the options that the recipe does not have. */
export function answersOf(forms: Forms, texts: SetupAnswers): AnyAnswers {
  return Object.fromEntries(
    Object.entries(texts).flatMap(([name, text]) => {
      const key = Object.keys(forms.options).find((each) => optionName(each) === name);
      return key === undefined ? [] : [[key, valueOf(forms, key, text)] as const];
    }),
  );
}

/** Returns the questions of the recipe as the prompts need them. */
export function textQuestions(
  workload: Pick<Workload, 'options' | 'questions'>,
  nodes: readonly string[],
  texts: SetupAnswers,
): readonly SetupQuestion[] {
  return workload
    .questions(nodes, answersOf(workload, texts))
    .map(({ option, check, ...rest }) => ({
      ...rest,
      option: optionName(option),
      check: (text) => check?.(valueOf(workload, option, text)),
    }));
}

/** The text of a repeated option has several lines. */
export function onOneLine(text: string): string {
  return text.replaceAll('\n', ', ');
}
