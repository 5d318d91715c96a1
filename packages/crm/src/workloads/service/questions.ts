/** The answers and questions of `crm setup service`. */
import { posix } from 'node:path';
import { isBelow } from '@holdfast/base';
import { ADDRESSES_QUESTION } from '../common/address.ts';
import { nameQuestion } from '../common/objects.ts';
import { serviceCheckQuestions, checkServiceAnswer } from '../common/checks.ts';
import { idStem, mainProgramIndex } from '../units/plan.ts';
import { parseServiceProgram, programName } from '../units/program.ts';
import {
  diskQuestion,
  filesystemQuestion,
  hasDisk,
  normalizeMountPoint,
} from '../volume/answers.ts';
import { isSystemDirectory, sharedFilesQuestions } from '../common/shared-files.ts';
import { hasOnlyTimers } from '../units/timers.ts';
import { hotStandbyQuestions, isHotStandby } from './hot-standby/rules.ts';
import { networkQuestions } from '../common/replication/network.ts';
import {
  type AnswersTo,
  type Given,
  ifGiven,
  isNone,
  NONE,
  type Question,
  type Questions,
  refused,
} from '../common/answers.ts';

export const SERVICE_OPTIONS = {
  data: 'text',
  mount: 'lines',
  address: 'commas',
  hotStandby: ['yes', 'no'],
  hotStandbyLimit: 'text',
  user: 'text',
  check: 'text',
  ready: 'text',
  name: 'text',
  engine: ['docker', 'podman'],
  project: 'text',
  with: 'text',
  disk: 'commas',
  service: 'lines',
  local: 'lines',
  compose: 'text',
  copyFrom: 'text',
  sharedFiles: 'lines',
  replicationNetwork: 'text',
} as const;

export type ServiceAnswers = AnswersTo<typeof SERVICE_OPTIONS, 'name'>;

type Known = Given<ServiceAnswers>;

const DISK_OPTIONS = ['mount', 'data', 'copyFrom', 'replicationNetwork'] as const;

/** The standby's directory is empty, which the host's own programs would not survive. */
const NEEDED_BY_HOST =
  /^\/(etc\/(alternatives|apt|corosync|cron\.\w+|default|dnf|drbd\.d|holdfast|modprobe\.d|netplan|network|NetworkManager|pam\.d|security|ssh|sudoers\.d|sysconfig|systemd|udev)(\/|$)|(etc\/(pki|ssl)(\/(certs|private|tls))?|var\/(cache|spool))$)/;

const LOCAL_QUESTION: Question<ServiceAnswers> = {
  option: 'local',
  text: 'Storage that is not replicated',
  check: (list) =>
    list.some((each) => each.includes(','))
      ? 'repeat the option instead of using commas'
      : undefined,
};

const COMPOSE_QUESTIONS: Questions<ServiceAnswers> = [
  {
    option: 'compose',
    text: 'Compose file',
    check: (path) =>
      /[\p{Cc},]/u.test(path)
        ? 'the path must not contain a comma or a control character'
        : undefined,
  },
  { option: 'engine', text: 'Container engine' },
  {
    option: 'project',
    text: 'Name of the Compose project',
    check: (name) =>
      /^[a-z\d][a-z\d_-]*$/.test(name)
        ? undefined
        : 'use lowercase letters, digits, hyphens and underscores',
  },
  LOCAL_QUESTION,
];

export function serviceQuestions(
  nodes: readonly string[],
  answers: Known,
): Questions<ServiceAnswers> {
  const name = proposedName(answers) ?? answers.name;
  return [
    ...placeQuestions(nodes, answers),
    ...hotStandbyQuestions(answers),
    ...(answers.compose === undefined ? programQuestions(answers) : composeQuestions(answers)),
    ...sharedFilesQuestions(answers, answers.mount),
    ...(name === undefined ? [] : [nameQuestion(idStem(name))]),
  ];
}

function placeQuestions(nodes: readonly string[], answers: Known): Questions<ServiceAnswers> {
  if (isHotStandby(answers)) return [ADDRESSES_QUESTION];
  return answers.with === undefined
    ? [...diskQuestions(nodes, answers), ...forClients(answers, [ADDRESSES_QUESTION])]
    : companionQuestions(nodes, answers);
}

/** A forgotten `--disk` must not yield a service without replication, so its related options make it required. */
function diskQuestions(nodes: readonly string[], answers: Known): Questions<ServiceAnswers> {
  const disk = diskQuestion(nodes);
  const isImplied =
    answers.disk === undefined && DISK_OPTIONS.some((option) => answers[option] !== undefined);
  if (hasDisk(answers) || isImplied)
    return [
      disk,
      filesystemQuestion(nodes),
      ...networkQuestions(nodes, answers),
      mountQuestion(answers),
      ...ifGiven(answers, [copyQuestion(nodes, answers)]),
    ];
  return [
    {
      ...disk,
      proposal: NONE,
      check: (answer: readonly string[]) => (isNone(answer) ? undefined : disk.check?.(answer)),
    },
    ...refused(answers, DISK_OPTIONS, 'this option needs a disk'),
  ];
}

function companionQuestions(nodes: readonly string[], answers: Known): Questions<ServiceAnswers> {
  const unused = [
    ...(hasDisk(answers) ? (['disk'] as const) : []),
    'data',
    'replicationNetwork',
  ] as const;
  return [
    { option: 'with', text: 'Resource that the service runs with' },
    ...ifGiven(answers, [mountQuestion(answers), ADDRESSES_QUESTION, copyQuestion(nodes, answers)]),
    ...refused(answers, unused, '--with creates no volume; omit one of the two options'),
  ];
}

function copyQuestion(nodes: readonly string[], { data = 'new' }: Known): Question<ServiceAnswers> {
  return {
    option: 'copyFrom',
    text: 'Node whose files are copied',
    choices: nodes.map((word) => ({ word, help: `copy the files of ${word}` })),
    check: () => (data === 'new' ? undefined : 'files are copied only with --data new'),
  };
}

function programQuestions(answers: Known): Questions<ServiceAnswers> {
  const programs = answers.service ?? [''];
  const areUnits = programs.map((each) => parseServiceProgram(each, '').kind === 'unit');
  return [
    {
      option: 'service',
      text: 'Service (a systemd unit such as shop.service, or a command line)',
      check: (answer) => answer.map(checkServiceAnswer).find((error) => error !== undefined),
    },
    {
      option: 'user',
      text: 'User who runs the command',
      proposal: 'root',
      isSettled: true,
      check: (user) => {
        if (!areUnits.includes(false) && user !== 'root')
          return 'a unit has its own setting User=; omit this option';
        return /^\w[\w.@-]*$/.test(user) ? undefined : 'this is not a valid user name';
      },
    },
    ...forClients(
      answers,
      serviceCheckQuestions(answers, areUnits[mainProgramIndex(programs)] === true),
    ),
    ...ifGiven(answers, [LOCAL_QUESTION]),
    ...refused(answers, ['engine', 'project'], 'this option needs --compose'),
  ];
}

function composeQuestions(answers: Known): Questions<ServiceAnswers> {
  return [
    ...ifGiven(answers, COMPOSE_QUESTIONS),
    ...serviceCheckQuestions(answers, false),
    ...refused(answers, ['service', 'user', 'ready'], 'this option does not apply to --compose'),
  ];
}

/** Returns undefined until the answer from which the name is derived is known. */
function proposedName(answers: Known): string | undefined {
  const { mount, compose, project, service = [] } = answers;
  if (hasDisk(answers)) return mount?.[0];
  if (compose !== undefined) return project ?? posix.dirname(compose);
  const [first] = service;
  return first === undefined ? undefined : programName(parseServiceProgram(first, ''));
}

function forClients(
  answers: Known,
  questions: Questions<ServiceAnswers>,
): Questions<ServiceAnswers> {
  return hasOnlyTimers(answers) ? ifGiven(answers, questions) : questions;
}

function mountQuestion(answers: Known): Question<ServiceAnswers> {
  const check = (answer: readonly string[]): string | undefined => {
    if (answer.some((each) => !each.startsWith('/') || /\p{Cc}/u.test(each)))
      return 'expected an absolute path';
    const paths = answer.map(normalizeMountPoint);
    const needed = paths.find((each) => isSystemDirectory(each) || NEEDED_BY_HOST.test(each));
    if (needed !== undefined)
      return `the host needs ${needed}; choose a directory such as /srv/data`;
    if (paths.length > 1 && (answers.with ?? answers.compose) !== undefined)
      return 'several directories need --disk and --service; give one --mount';
    const inner = paths.find((each, index) =>
      paths.some((outer, other) => other !== index && isBelow(outer, each)),
    );
    return inner && `${inner} is already replicated by another --mount; omit it`;
  };
  return { option: 'mount', text: 'Mount point', check };
}
