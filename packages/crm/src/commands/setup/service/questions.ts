/** The questions of `crm setup service`. */
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { ADDRESS_QUESTION } from '../address.ts';
import { nameQuestion } from '../objects.ts';
import { serviceCheckQuestions } from './checks.ts';
import { checkServiceAnswer, parseServiceProgram } from './program.ts';
import { NETWORK_OPTION, networkQuestion } from './replication-network.ts';

const SYSTEM_DIRECTORY =
  /^\/((boot|etc|home|root|tmp|usr|var|var\/lib)?$|(dev|proc|run|sys)(\/|$))/;

export function serviceQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const { mount, service = '' } = answers;
  const isUnit = parseServiceProgram(service, '').kind === 'unit';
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
    { option: 'mount', text: 'Mount point', check: checkMountAnswer },
    ADDRESS_QUESTION,
    {
      option: 'service',
      text: 'Service (a systemd unit such as shop.service, or a command line)',
      check: checkServiceAnswer,
    },
    {
      ...{ option: 'user', text: 'User who runs the command', proposal: 'root', isSettled: true },
      check: (user) => {
        if (isUnit && user !== 'root') return 'a unit has its own setting User=; omit this option';
        return /^\w[\w.@-]*$/.test(user) ? undefined : 'this is not a valid user name';
      },
    },
    ...serviceCheckQuestions(answers, isUnit),
    ...(mount === undefined && answers['name'] === undefined
      ? []
      : [nameQuestion(posix.basename(mount ?? '').replace(/[^\w-]+/g, '-'))]),
  ];
}

/** Returns the disk of each node from `PATH` or `NODE=PATH,NODE=PATH`. */
export function parseDisks(
  nodes: readonly string[],
  answer: string,
): Result<ReadonlyMap<string, string>, string> {
  const entries = answer.startsWith('/')
    ? nodes.map((node) => [node, answer] as const)
    : answer.split(/[,\s]+(?=[\w.-]+=)/).map((entry) => {
        const [node = '', ...path] = entry.split('=');
        return [node, path.join('=')] as const;
      });
  const disks = new Map(entries);
  const isComplete = entries.length === nodes.length && nodes.every((node) => disks.has(node));
  // The path is written to DRBD's configuration in double quotes.
  const arePaths = [...disks.values()].every((path) => /^\/[^\p{Cc}",\\]+$/u.test(path));
  const example = nodes.map((node) => `${node}=PATH`).join(',');
  return isComplete && arePaths
    ? ok(disks)
    : fail(`expected an absolute path such as /dev/sdb, or ${example}`);
}

export function normalizeMountPoint(answer: string): string {
  return posix.resolve('/', answer);
}

function checkMountAnswer(answer: string): string | undefined {
  if (!answer.startsWith('/') || /\p{Cc}/u.test(answer)) return 'expected an absolute path';
  return SYSTEM_DIRECTORY.test(normalizeMountPoint(answer))
    ? 'the host needs this directory; choose one such as /srv/data'
    : undefined;
}
