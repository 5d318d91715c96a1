/** The answers and questions of `crm setup postgres`. */
import { ADDRESSES_QUESTION } from '../common/address.ts';
import { checkPassword } from './password.ts';
import type { AnswersTo, Given, Question, Questions } from '../common/answers.ts';
import { sharedFilesQuestions } from '../common/shared-files.ts';
import { networkQuestions } from '../common/replication/network.ts';
import { nameQuestion } from '../common/objects.ts';

export const POSTGRES_OPTIONS = {
  address: 'commas',
  data: 'text',
  synchronous: ['yes', 'no', 'strict'],
  port: 'text',
  name: 'text',
  sharedFiles: 'lines',
  replicationNetwork: 'text',
  password: 'text',
} as const;

export type PostgresAnswers = AnswersTo<
  typeof POSTGRES_OPTIONS,
  'name' | 'address' | 'data' | 'password' | 'synchronous' | 'port'
>;

/** The answers that another recipe needs for a database of its own. */
export type DatabaseAnswers = Pick<
  PostgresAnswers,
  'data' | 'password' | 'port' | 'replicationNetwork'
>;

export const PASSWORD_QUESTION: Question<DatabaseAnswers> = {
  option: 'password',
  text: 'Password of the role postgres',
  isSecret: true,
  check: checkPassword,
};

export const PORT_QUESTION: Question<DatabaseAnswers> = {
  option: 'port',
  text: 'Port',
  proposal: '5432',
  isSettled: true,
  check: (port) =>
    /^\d+$/.test(port) && Number(port) >= 1024 && Number(port) <= 65_535
      ? undefined
      : 'expected a number from 1024 to 65535',
};

export function databaseQuestion(nodes: readonly string[]): Question<{ data: string }> {
  return {
    option: 'data',
    text: 'Create a new database, or replicate an existing one?',
    choices: [
      { word: 'new', help: 'create an empty database' },
      ...nodes.map((word) => ({ word, help: `replicate the database that runs on ${word}` })),
    ],
  };
}

export function postgresQuestions(
  nodes: readonly string[],
  answers: Given<PostgresAnswers>,
): Questions<PostgresAnswers> {
  return [
    ADDRESSES_QUESTION,
    databaseQuestion(nodes),
    PASSWORD_QUESTION,
    {
      option: 'synchronous',
      text: 'Should commits wait for the standby?',
      proposal: 'yes',
      choices: [
        { word: 'yes', help: 'a failover loses no commit' },
        { word: 'no', help: 'commits are faster, but a failover can lose the latest ones' },
        { word: 'strict', help: 'like yes, but commits are blocked while either node is down' },
      ],
    },
    PORT_QUESTION,
    ...networkQuestions(nodes, answers),
    ...sharedFilesQuestions(answers),
    nameQuestion('db'),
  ];
}
