/** The questions of `crm setup service`. */
import { posix } from 'node:path';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { ADDRESS_QUESTION } from '../common/address.ts';
import { nameQuestion } from '../common/objects.ts';
import { serviceCheckQuestions, checkServiceAnswer } from '../common/checks.ts';
import { idStem, mainProgramIndex } from '../units/plan.ts';
import { parseServiceProgram, programName } from '../units/program.ts';
import { NETWORK_OPTION, networkQuestion } from '../common/replication/network.ts';
import { repeatedAnswer } from '../common/application.ts';
import { parseDisks, normalizeMountPoint } from '../volume/answers.ts';
import { isSystemDirectory, sharedFilesQuestions } from '../common/shared-files.ts';
import { hasOnlyTimers } from '../units/timers.ts';

const NO_DISK = 'none';
const DISK_OPTIONS = ['mount', 'data', 'copy-from', NETWORK_OPTION];

const MOUNT_QUESTION: SetupQuestion = {
  option: 'mount',
  text: 'Mount point',
  check: checkMountAnswer,
};

const LOCAL_QUESTION: SetupQuestion = {
  ...{ option: 'local', text: 'Storage that is not replicated' },
  check: (list) => (list.includes(',') ? 'repeat the option instead of using commas' : undefined),
};

const COMPOSE_QUESTIONS: readonly SetupQuestion[] = [
  {
    ...{ option: 'compose', text: 'Compose file' },
    check: (path) =>
      /[\p{Cc},]/u.test(path)
        ? 'the path must not contain a comma or a control character'
        : undefined,
  },
  { option: 'engine', text: 'Container engine' },
  {
    ...{ option: 'project', text: 'Name of the Compose project' },
    check: (name) =>
      /^[a-z\d][a-z\d_-]*$/.test(name)
        ? undefined
        : 'use lowercase letters, digits, hyphens and underscores',
  },
  LOCAL_QUESTION,
];

export function serviceQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const name = proposedName(answers) ?? answers['name'];
  return [
    ...(answers['with'] === undefined
      ? [...diskQuestions(nodes, answers), ...forClients(answers, [ADDRESS_QUESTION])]
      : companionQuestions(nodes, answers)),
    ...(answers['compose'] === undefined ? programQuestions(answers) : composeQuestions(answers)),
    ...sharedFilesQuestions(answers),
    ...(name === undefined ? [] : [nameQuestion(idStem(name))]),
  ];
}

export function hasDisk({ disk = NO_DISK }: SetupAnswers): boolean {
  return disk !== NO_DISK;
}

/** Returns the questions about a disk that is required. */
export function volumeQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly [disk: SetupQuestion, ...SetupQuestion[]] {
  return [
    {
      option: 'disk',
      text: `Disk to replicate (one path, or ${nodes.map((node) => `${node}=PATH`).join(',')})`,
      check: (answer) => {
        const disks = parseDisks(nodes, answer);
        return disks.ok ? undefined : disks.fault;
      },
    },
    {
      option: 'data',
      text: 'Create a new filesystem, or keep an existing one?',
      choices: [
        { word: 'new', help: 'erase both disks and create an ext4 filesystem' },
        ...nodes.map((word) => ({
          word,
          help: `keep the filesystem of ${word}; erase the other disk`,
        })),
      ],
    },
    ...(answers[NETWORK_OPTION] === undefined ? [] : [networkQuestion(nodes)]),
  ];
}

/** A forgotten `--disk` must not yield a service without replication, so its related options make it required. */
function diskQuestions(nodes: readonly string[], answers: SetupAnswers): readonly SetupQuestion[] {
  const [disk, ...others] = volumeQuestions(nodes, answers);
  const isImplied =
    answers['disk'] === undefined && DISK_OPTIONS.some((option) => option in answers);
  if (hasDisk(answers) || isImplied)
    return [disk, ...others, MOUNT_QUESTION, ...ifGiven(answers, [copyQuestion(nodes, answers)])];
  return [
    {
      ...disk,
      proposal: NO_DISK,
      check: (answer) => (answer === NO_DISK ? undefined : disk.check?.(answer)),
    },
    ...refused(answers, DISK_OPTIONS, 'this option needs a disk'),
  ];
}

function companionQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const unused = [...(hasDisk(answers) ? ['disk'] : []), 'data', NETWORK_OPTION];
  return [
    { option: 'with', text: 'Resource that the service runs with' },
    ...ifGiven(answers, [MOUNT_QUESTION, ADDRESS_QUESTION, copyQuestion(nodes, answers)]),
    ...refused(answers, unused, '--with creates no volume; omit one of the two options'),
  ];
}

function copyQuestion(nodes: readonly string[], { data = 'new' }: SetupAnswers): SetupQuestion {
  return {
    option: 'copy-from',
    text: 'Node whose files are copied',
    choices: nodes.map((word) => ({ word, help: `copy the files of ${word}` })),
    check: () => (data === 'new' ? undefined : 'files are copied only with --data new'),
  };
}

function programQuestions(answers: SetupAnswers): readonly SetupQuestion[] {
  const programs = repeatedAnswer(answers['service'] ?? '');
  const areUnits = programs.map((each) => parseServiceProgram(each, '').kind === 'unit');
  return [
    {
      option: 'service',
      text: 'Service (a systemd unit such as shop.service, or a command line)',
      check: (answer) =>
        repeatedAnswer(answer)
          .map(checkServiceAnswer)
          .find((error) => error !== undefined),
    },
    {
      ...{ option: 'user', text: 'User who runs the command', proposal: 'root', isSettled: true },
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

function composeQuestions(answers: SetupAnswers): readonly SetupQuestion[] {
  return [
    ...ifGiven(answers, COMPOSE_QUESTIONS),
    ...serviceCheckQuestions(answers, false),
    ...refused(answers, ['service', 'user', 'ready'], 'this option does not apply to --compose'),
  ];
}

/** Returns undefined until the answer from which the name is derived is known. */
function proposedName(answers: SetupAnswers): string | undefined {
  const { mount, compose, project, service } = answers;
  if (hasDisk(answers)) return mount;
  if (compose !== undefined) return project ?? posix.dirname(compose);
  const [first] = repeatedAnswer(service);
  return first === undefined ? undefined : programName(parseServiceProgram(first, ''));
}

function forClients(
  answers: SetupAnswers,
  questions: readonly SetupQuestion[],
): readonly SetupQuestion[] {
  return hasOnlyTimers(answers) ? ifGiven(answers, questions) : questions;
}

function ifGiven(
  answers: SetupAnswers,
  questions: readonly SetupQuestion[],
): readonly SetupQuestion[] {
  return questions.filter(({ option }) => answers[option] !== undefined);
}

function refused(
  answers: SetupAnswers,
  options: readonly string[],
  error: string,
): readonly SetupQuestion[] {
  return ifGiven(
    answers,
    options.map((option) => ({ option, text: option, check: () => error })),
  );
}

function checkMountAnswer(answer: string): string | undefined {
  if (!answer.startsWith('/') || /\p{Cc}/u.test(answer)) return 'expected an absolute path';
  return isSystemDirectory(normalizeMountPoint(answer))
    ? 'the host needs this directory; choose one such as /srv/data'
    : undefined;
}
