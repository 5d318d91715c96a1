/** The questions of `crm setup vm`. */
import { parseDurationLeniently } from '@holdfast/base';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { nameQuestion } from '../common/objects.ts';
import { findCheckError } from '../common/checks.ts';
import { volumeQuestions } from '../service/questions.ts';
import { sharedFilesQuestions } from '../common/shared-files.ts';

const SECONDS_MAX = 24 * 60 * 60;
const LOCAL_NETWORK_QUESTION: SetupQuestion = {
  option: 'local-network',
  text: 'Networks that are local to each node',
  choices: [{ word: 'accept', help: 'no client has to follow the guest' }],
};

export function vmQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const { domain } = answers;
  const choices = nodes.map((word) => ({ word, help: `copy the guest of ${word}` }));
  return [
    { option: 'domain', text: 'Guest (see virsh list --all)' },
    ...volumeQuestions(nodes, answers).filter(({ option }) => option !== 'data'),
    ...('copy-from' in answers
      ? [{ option: 'copy-from', text: 'Node with the guest', choices }]
      : []),
    ...('local-network' in answers ? [LOCAL_NETWORK_QUESTION] : []),
    {
      option: 'check',
      text: 'Check that shows whether the guest works (ADDRESS:PORT, a URL or a command)',
      proposal: 'none',
      check: (answer) =>
        /^\d+$/.test(answer)
          ? `a port alone would check the host; add the guest's address, as in 192.0.2.20:${answer}`
          : findCheckError(answer),
    },
    durationQuestion('boot-timeout', 'Time for a boot', '5min'),
    durationQuestion('shutdown-timeout', 'Time for a shutdown', '2min'),
    ...sharedFilesQuestions(answers),
    ...(domain === undefined ? [] : [nameQuestion(proposedName(domain))]),
  ];
}

export function secondsOf(duration: string | undefined): number {
  return Math.ceil((parseDurationLeniently(duration) ?? 0) / 1000);
}

function durationQuestion(option: string, text: string, proposal: string): SetupQuestion {
  const check = (answer: string): string | undefined =>
    /^[1-9]\d*(s|m|min|h)?$/.test(answer) && secondsOf(answer) <= SECONDS_MAX
      ? undefined
      : 'expected a duration of at most a day, such as 90s or 10min';
  return { option, text, proposal, isSettled: true, check };
}

function proposedName(domain: string): string {
  const words = domain.normalize('NFKD').replace(/\p{M}/gu, '').match(/\w+/g) ?? [];
  return words
    .join('-')
    .replace(/^[\d_]/, 'vm-$&')
    .slice(0, 32);
}
