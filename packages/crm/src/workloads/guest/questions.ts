/** The answers and questions of `crm setup vm`. */
import { parseDurationLeniently } from '@holdfast/base';
import { nameQuestion } from '../common/objects.ts';
import { findCheckError } from '../common/checks.ts';
import { sharedFilesQuestions } from '../common/shared-files.ts';
import { diskQuestion } from '../volume/answers.ts';
import {
  type AnswersTo,
  type Given,
  ifGiven,
  NONE,
  type Question,
  type Questions,
} from '../common/answers.ts';
import { networkQuestions } from '../common/replication/network.ts';

export const GUEST_OPTIONS = {
  domain: 'text',
  check: 'text',
  name: 'text',
  disk: 'commas',
  copyFrom: 'text',
  localNetwork: 'text',
  bootTimeout: 'text',
  shutdownTimeout: 'text',
  sharedFiles: 'lines',
  replicationNetwork: 'text',
} as const;

export type GuestAnswers = AnswersTo<
  typeof GUEST_OPTIONS,
  'name' | 'domain' | 'check' | 'bootTimeout' | 'shutdownTimeout'
>;

const SECONDS_MAX = 24 * 60 * 60;
const LOCAL_NETWORK_QUESTION: Question<GuestAnswers> = {
  option: 'localNetwork',
  text: 'Networks that are local to each node',
  choices: [{ word: 'accept', help: 'no client has to follow the guest' }],
};

export function vmQuestions(
  nodes: readonly string[],
  answers: Given<GuestAnswers>,
): Questions<GuestAnswers> {
  const { domain } = answers;
  const choices = nodes.map((word) => ({ word, help: `copy the guest of ${word}` }));
  return [
    { option: 'domain', text: 'Guest (see virsh list --all)' },
    diskQuestion(nodes),
    ...networkQuestions(nodes, answers),
    ...ifGiven(answers, [
      { option: 'copyFrom', text: 'Node with the guest', choices },
      LOCAL_NETWORK_QUESTION,
    ] as const),
    {
      option: 'check',
      text: 'Check that shows whether the guest works (ADDRESS:PORT, a URL or a command)',
      proposal: NONE,
      check: (answer) =>
        /^\d+$/.test(answer)
          ? `a port alone would check the host; add the guest's address, as in 192.0.2.20:${answer}`
          : findCheckError(answer),
    },
    durationQuestion('bootTimeout', 'Time for a boot', '5min'),
    durationQuestion('shutdownTimeout', 'Time for a shutdown', '2min'),
    ...sharedFilesQuestions(answers),
    ...(domain === undefined ? [] : [nameQuestion(proposedName(domain))]),
  ];
}

export function secondsOf(duration: string | undefined): number {
  return Math.ceil((parseDurationLeniently(duration) ?? 0) / 1000);
}

function durationQuestion(
  option: 'bootTimeout' | 'shutdownTimeout',
  text: string,
  proposal: string,
): Question<GuestAnswers> {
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
