/** Turns the options `--check` and `--ready` into parameters of `ocf:holdfast:service`. */
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { checkServiceAnswer } from './program.ts';

const OPTIONS = [
  { option: 'check', text: 'Health check', prefix: 'monitor' },
  { option: 'ready', text: 'Readiness check', prefix: 'ready' },
] as const;

/** The checks are optional, so these questions only validate the options that were given. */
export function serviceCheckQuestions(
  answers: SetupAnswers,
  isUnit: boolean,
): readonly SetupQuestion[] {
  return OPTIONS.filter(({ option }) => answers[option] !== undefined).map(({ option, text }) => ({
    option,
    text,
    check: (answer) =>
      isUnit
        ? 'a unit reports its own state (Type=notify, ExecStartPost=); omit this option'
        : findCheckError(answer),
  }));
}

export function serviceCheckParameters(answers: SetupAnswers): Readonly<Record<string, string>> {
  return Object.fromEntries(
    OPTIONS.flatMap(({ option, prefix }) => {
      const answer = answers[option];
      return answer === undefined ? [] : [[`${prefix}_${kindOf(answer)}`, answer]];
    }),
  );
}

function kindOf(answer: string): 'url' | 'tcp' | 'command' {
  if (/^(?:[\w.-]+:|\[[\w:.%-]+\]:)?\d+$/.test(answer)) return 'tcp';
  return /^[^\s/]*:/.test(answer) ? 'url' : 'command';
}

/** The agent would report these errors only after the disks have been erased. */
function findCheckError(answer: string): string | undefined {
  switch (kindOf(answer)) {
    case 'command':
      return checkServiceAnswer(answer);
    case 'tcp': {
      const port = Number(answer.split(':').at(-1));
      return port >= 1 && port <= 65_535 ? undefined : 'expected a port from 1 to 65535';
    }
    case 'url':
      return /^https?:\/\/[^\s@/]+(\/\S*)?$/i.test(answer) && URL.canParse(answer)
        ? undefined
        : 'expected a port, or a URL without credentials such as http://localhost:8080/health';
  }
}
