/** A synchronous pair with a WAL archive, and the steps that the tests of its life cycle share. */
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import type { Test } from 'tap';
import {
  fakeCluster,
  NODE_NAMES,
  type NodeName,
  RealPair,
  recordOf,
  scoreOf,
} from './real-pair.js';

export class ArchivingPair extends RealPair {
  readonly cluster = fakeCluster();

  /** haone becomes the primary, and the table `n` has one row. The archive hangs while the file `down` exists. */
  async setUp(t: Test): Promise<void> {
    await this.open();
    t.teardown(() => this.close([this.cluster]));
    await this.startBoth(this.cluster);
    await this.shell(`mkdir archive; cat >>haone/main/postgresql.conf <<END
shared_buffers = 16MB
wal_keep_size = 0
archive_mode = on
archive_command = 'test ! -e $PWD/archive/%f && cp %p $PWD/archive/%f'
restore_command = 'test ! -e $PWD/down || sleep 600; cp $PWD/archive/%f %p'
END`);
    await this.elect();
    await this.sql('haone', 'create table n as select 1 n');
  }

  /** Runs a script as the database user in the directory of the test. */
  async shell(script: string): Promise<string> {
    const lines = `cd "$0"; ${script}`;
    const command = ['runuser', '-u', 'postgres', '--', 'sh', '-ec', lines, this.folder];
    const { code, out, err } = await runProgram(command);
    if (code !== 0) throw new Error(`${script}: ${out}${err}`);
    return out.trim();
  }

  /** Promotes the first node that gets a score, as a cluster does, and waits for its standby. */
  async elect(): Promise<NodeName> {
    const score = (node: NodeName): number => Number(scoreOf(this.cluster, node) ?? 0);
    await this.monitorUntil(this.cluster, 'a score', () => NODE_NAMES.some(score));
    const winner = score('haone') > score('hatwo') ? 'haone' : 'hatwo';
    await this.must(this.cluster, winner, 'promote');
    await this.untilComplete();
    return winner;
  }

  async untilScored(node: NodeName): Promise<void> {
    await this.monitorUntil(
      this.cluster,
      'a score',
      () => scoreOf(this.cluster, node) !== undefined,
    );
  }

  async untilComplete(): Promise<string> {
    const isReady = (node: NodeName): boolean =>
      recordOf(this.cluster, node) === 'complete' && scoreOf(this.cluster, node) !== undefined;
    return this.monitorUntil(
      this.cluster,
      'both nodes are complete',
      (text) => NODE_NAMES.every(isReady) && !/no-standby|not-re/.test(text),
    );
  }

  untilReported(pattern: RegExp): Promise<string> {
    return this.monitorUntil(this.cluster, pattern.source, (text) => pattern.test(text));
  }

  async stopBoth(): Promise<void> {
    for (const task of ['demote', 'stop'])
      for (const node of NODE_NAMES) await this.must(this.cluster, node, task);
  }

  /** Runs the command that the status offers. */
  async adopt(node: NodeName): Promise<void> {
    const command = new RegExp(`crm_attribute --node ${node} --name postgres-db-adopt .* true`);
    await this.cluster.host.run(
      command.exec(await this.untilReported(command))?.[0].split(' ') ?? [],
    );
  }

  async archiveAll(node: NodeName): Promise<void> {
    const name = await this.sql(node, 'select pg_walfile_name(pg_switch_wal() - 1)');
    const sql = `select last_archived_wal >= '${name}' from pg_stat_archiver`;
    await eventually(`${name} is archived`, async () => (await this.sql(node, sql)) === 't');
  }

  async backUp(node: NodeName, name: string): Promise<void> {
    const source = ['-h', join(this.folder, node), '-p', this.parameters['port'] ?? ''];
    await this.runProgram('pg_basebackup', [
      ...source,
      '-Nc',
      'fast',
      '-D',
      join(this.folder, name),
    ]);
  }

  /** Starts a server outside the cluster, runs the statement once it is a primary, and stops it. */
  async runOutside(name: string, sql: string, options = ''): Promise<string> {
    const data = ['-D', join(this.folder, name)];
    const own = `-p 5499 -h '' -k ${this.folder} ${options}`;
    const ask = (text: string): Promise<string> =>
      this.runProgram('psql', ['-XAtq', '-h', this.folder, '-p', '5499', '-c', text]);
    await this.runProgram('pg_ctl', ['start', ...data, '-l', `${this.folder}/log`, '-o', own]);
    try {
      await eventually('a primary', async () => (await ask('select pg_is_in_recovery()')) === 'f');
      return await ask(sql);
    } finally {
      await this.runProgram('pg_ctl', ['stop', ...data]);
    }
  }

  rows(): Promise<readonly string[]> {
    const count = async (node: NodeName): Promise<string> => {
      const sql =
        'select not pg_is_in_recovery() or pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn()';
      await eventually('the replay', async () => (await this.sql(node, sql)) === 't');
      return this.sql(node, 'select count(*) from n');
    };
    return Promise.all(NODE_NAMES.map(count));
  }
}
