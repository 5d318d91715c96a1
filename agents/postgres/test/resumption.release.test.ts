/** Real servers on nodes that boot without their peer. */
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import {
  complaintsOf,
  type FakeCluster,
  fakeCluster,
  NODE_NAMES,
  type NodeName,
  RealPair,
  recordOf,
  removeMember,
  scoreOf,
} from './real-pair.js';

const skip = missing({ root: true, packages: ['postgresql'] });

class ResumingPair extends RealPair {
  readonly cluster: FakeCluster = fakeCluster();

  async setUp(t: Test): Promise<void> {
    await this.open();
    t.teardown(() => this.close([this.cluster]));
    await this.startBoth(this.cluster);
    await this.promote('haone');
    await this.sql('haone', 'create table n (n int); insert into n values (1)');
    await this.untilRecorded(this.cluster, 'hatwo', 'complete');
  }

  async promote(node: NodeName): Promise<void> {
    await this.monitorUntil(
      this.cluster,
      'a score',
      () => scoreOf(this.cluster, node) !== undefined,
    );
    await this.must(this.cluster, node, 'promote');
  }

  record(complete: NodeName): void {
    const states = NODE_NAMES.map(
      (node) => [node, node === complete ? 'complete' : 'outdated'] as const,
    );
    this.cluster.host.nodeAttributes.set('postgres-db-data', new Map(states));
  }

  async switchOff(): Promise<void> {
    for (const node of NODE_NAMES) {
      await this.must(this.cluster, node, 'stop');
      removeMember(this.cluster, node);
      this.reboot(node);
    }
  }

  async boot(node: NodeName, resumed?: string): Promise<void> {
    const set = (name: string, value: string | undefined): unknown =>
      this.cluster.host.nodeAttributes.set(
        name,
        new Map(value === undefined ? [] : [[node, value]]),
      );
    set('holdfast-resumed', resumed);
    set('holdfast-started-alone', (resumed ?? 'current') === 'current' ? undefined : 'true');
    this.cluster.members.add(node);
    await this.must(this.cluster, node, 'start');
  }

  until(pattern: RegExp): Promise<string> {
    return this.monitorUntil(this.cluster, pattern.source, (text) => pattern.test(text));
  }
}

void t.test(
  'an asynchronous standby resumes with a warning, unless it knew of a gap',
  { skip },
  async (t) => {
    const pair = new ResumingPair({ synchronous: 'false', port: '5611' });
    const { cluster } = pair;
    await pair.setUp(t);
    await pair.switchOff();
    await pair.boot('hatwo', 'current');
    await pair.promote('hatwo');
    t.match(complaintsOf(await pair.ask(cluster, 'hatwo', 'monitor')), /possible-loss/);
    await pair.boot('haone');
    await pair.untilRecorded(cluster, 'haone', 'complete');
    t.notMatch(complaintsOf(await pair.ask(cluster, 'hatwo', 'monitor')), /possible-loss/);

    // The primary's monitor does not run, as in maintenance mode, so the record does not change.
    await pair.runProgram('pg_ctl', ['stop', '-D', pair.data('hatwo')]);
    for (let monitors = 0; monitors < 3; monitors += 1) {
      pair.skippedMs += 3_600_000;
      await pair.ask(cluster, 'haone', 'monitor');
    }
    await pair.switchOff();
    await pair.boot('haone', 'current');
    await pair.until(/waiting for hatwo/);
    t.same([recordOf(cluster, 'haone'), scoreOf(cluster, 'haone')], ['complete', undefined]);
  },
);

void t.test('an unblocked node resumes only a database that it has served', { skip }, async (t) => {
  const pair = new ResumingPair({ synchronous: 'true', port: '5612' });
  await pair.setUp(t);
  await pair.switchOff();
  pair.record('haone');
  await pair.boot('haone', 'unblocked');
  await pair.until(/has not seen any other node/);
  pair.cluster.host.nodeAttributes.set('postgres-db-accept-loss', new Map([['haone', 'true']]));
  await pair.promote('haone');
  await pair.switchOff();
  await pair.boot('haone', 'unblocked');
  await pair.promote('haone');
  t.equal(await pair.sql('haone', 'insert into n values (2) returning n'), '2');
});

void t.test(
  "a forced primary stays when its peer's record replaces its own",
  { skip },
  async (t) => {
    const pair = new ResumingPair({ synchronous: 'true', port: '5613' });
    const { cluster } = pair;
    cluster.resumePolicy = 'always';
    await pair.setUp(t);
    await pair.switchOff();
    await pair.boot('hatwo', 'current');
    await pair.promote('hatwo');
    await pair.sql('hatwo', 'insert into n values (2)');
    await pair.switchOff();
    await pair.boot('haone', 'current');
    await pair.until(/lacks commits/);
    await pair.switchOff();
    await pair.boot('haone', 'forced');
    await pair.promote('haone');
    await pair.sql('haone', 'insert into n values (3)');
    // A second promotion puts the visible fork after all WAL of hatwo.
    await pair.sql('haone', 'select pg_switch_wal()');
    await pair.switchOff();
    await pair.boot('haone', 'forced');
    await pair.promote('haone');
    await pair.until(/possible-loss/);

    pair.record('hatwo');
    await pair.boot('hatwo');
    await pair.untilRecorded(cluster, 'haone', 'complete');
    await pair.untilRecorded(cluster, 'hatwo', 'complete');
    t.equal(await pair.sql('hatwo', 'select array_agg(n order by n) from n'), '{1,3}');
    t.match(await pair.until(/saved contains commits/), /hatwo\/main.saved/);
  },
);
