/** Models the programs that the agent runs and waits for. */
import { InvariantError } from '@holdfast/base';
import { READ_POSTGRES_LINEAGE } from '@holdfast/base/postgres-lineage';
import { parseWalLocation } from '@holdfast/base/postgres-wal';
import type { Printed } from '../agents/context.ts';
import {
  createData,
  DATA,
  type Data,
  formatControlData,
  formatLocation,
  historyText,
  lastRecord,
  readWalBytes,
  segmentNames,
  type WalRecord,
} from './data.ts';
import type { PostgresNode } from './server.ts';
import { readSettings } from './settings.ts';
import { answerSql } from './sql.ts';
import { canReach, connectTo } from './streams.ts';

type Program = (data: Data, line: string, node: PostgresNode) => string | undefined;

const FAILED: Printed = { code: 1, stdout: '', stderr: 'FATAL:  the simulated program failed' };

/** The programs that read the data directory. They return undefined for a failure. */
const READERS: readonly (readonly [RegExp, Program])[] = [
  [/^\S+pg_controldata/, (data, _, node) => formatControlData(data, node.has('backup_label'))],
  [/^\S+postgres .*-C /, configuredValue],
  [/^ls /, (data) => segmentNames(data).join('\n')],
  [/^du /, (data) => `${Math.ceil(lastRecord(data).end / 1024)}\ttotal`],
  [
    /^od /,
    (data, line) =>
      readWalBytes(
        data,
        field(line, 'pg_wal/'),
        Number(field(line, '-j')),
        Number(field(line, '-N')),
      ),
  ],
  [/^\S+pg_waldump/, (data, line) => (dumpWal(data, line).length > 0 ? 'rmgr: XLOG' : '')],
  [/^sh -c \S+pg_waldump.*\| tail /, (data, line) => describeRecord(dumpWal(data, line).at(-1))],
  [/^sh -c \S+pg_waldump/, (data, line) => String(dumpWal(data, line).filter(isCommit).length)],
  [/holdfast-lookup/, (_, line, { site }) => (site.archived.has(lookedUp(line)) ? '' : undefined)],
];

/** Runs a command of the database's user. Returns undefined if it does not finish. */
export function runProgram(node: PostgresNode, words: readonly string[]): Printed | undefined {
  const line = words.join(' ');
  if (/^\S+psql /.test(line)) return runPsql(node, line, words.at(-1) ?? '');
  if (line.includes('holdfast-lookup') && node.site.archiveFault === 'hung') {
    // A promotion does not wait for the archive, and may then take any of its timelines.
    node.site.archived.clear();
    return undefined;
  }
  const stdout = readOutput(node, line);
  return stdout === undefined ? FAILED : { code: 0, stdout, stderr: '' };
}

function readOutput(node: PostgresNode, line: string): string | undefined {
  const { data, site } = node;
  if (line.startsWith('tail '))
    return node.isMisconfigured ? 'FATAL:  syntax error' : 'LOG:  ready';
  if (line.endsWith('--version')) return '';
  if (line.includes('/initdb ')) {
    const serial = site.nextSerial();
    node.install(createData(String(serial), serial));
    return '';
  }
  if (line.includes(READ_POSTGRES_LINEAGE)) return data && lineage(data, node);
  const program = READERS.find(([pattern]) => pattern.test(line))?.[1];
  if (program === undefined) throw new InvariantError(`the program is not simulated: ${line}`);
  return data && program(data, line, node);
}

function runPsql(node: PostgresNode, line: string, command: string): Printed | undefined {
  const peer = node.peerAt(line);
  if (peer === undefined || !canReach(node, peer) || peer.server?.trouble === 'hung')
    return undefined;
  const server = connectTo(node, line);
  if (server === undefined) return FAILED;
  return { code: 0, stdout: answerSql(server, command.replace('--command=', '')), stderr: '' };
}

function configuredValue(_: Data, line: string, node: PostgresNode): string | undefined {
  return node.isMisconfigured ? undefined : (readSettings(node, {})[field(line, '-C ')] ?? '');
}

function field(line: string, prefix: string): string {
  return line.includes(prefix) ? (line.split(prefix)[1]?.split(' ')[0] ?? '') : '';
}

function lookedUp(line: string): number {
  return Number.parseInt(field(line, '/archive/'), 16);
}

function isCommit({ kind }: WalRecord): boolean {
  return kind === 'commit';
}

function describeRecord(record: WalRecord | undefined): string {
  return record === undefined ? '' : `rmgr: XLOG lsn: ${formatLocation(record.start)}, desc: -`;
}

function dumpWal({ wal }: Data, line: string): readonly WalRecord[] {
  const from = Number(parseWalLocation(field(line, '--start=')));
  const to = Number(parseWalLocation(field(line, '--end=')) ?? Infinity);
  const wanted = Number(field(line, '--timeline='));
  return wal.filter(({ timeline, start }) => timeline === wanted && start >= from && start < to);
}

function lineage(data: Data, { files }: PostgresNode): string {
  const { timeline } = lastRecord(data);
  const commit = data.wal.findLast(isCommit);
  const wasPrimary = files.has(`${DATA}.alone`) || !data.state.includes('recovery');
  return [
    `timeline=${timeline.toString(16)}`,
    (historyText(data, timeline) ?? '').replaceAll(/^(\d+)\t(\S+).*/gm, 'parent=$1 $2'),
    wasPrimary ? 'primary=yes' : '',
    commit ? `commit=${formatLocation(commit.start)} 2026-01-01 00:00:00.${commit.serial}` : '',
  ].join('\n');
}
