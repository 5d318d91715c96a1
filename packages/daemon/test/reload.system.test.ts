/** Tests adding and removing nodes and changing timeouts at run time. A reload is applied by all members or by none. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { type TestCluster, clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';
import type { Client } from '@holdfast/ipc';

const PAIR = ['haone', 'hatwo'];

async function members(client: Client): Promise<string> {
  const answer = await client.call('cluster.status', {});
  return answer.ok ? answer.value.ring.members.join() : answer.fault.message;
}

/**
 * Waits until the expected votes are counted. This happens after the ring has formed, and members apply a reload
 * independently.
 */
function settledStatus(client: Client, expectedVotes: number): Promise<unknown> {
  return eventuallyValue(
    `the votes are counted, ${expectedVotes} expected`,
    () => client.call('cluster.status', {}),
    (answer) =>
      answer.ok &&
      answer.value.quorum.quorate &&
      answer.value.quorum.expectedVotes === expectedVotes &&
      answer.value.quorum.totalVotes === expectedVotes,
  );
}

/** Returns the two-node configuration with a third node and a longer token timeout. */
function withThird(cluster: TestCluster): string {
  const third = `  node {\n    ring0_addr: ${cluster.net}.3\n    name: hathree\n    nodeid: 3\n  }\n`;
  return cluster
    .conf()
    .replace('}\nquorum {', `${third}}\nquorum {`)
    .replace('two_node: 1', 'two_node: 0')
    .replace('token: 1000', 'token: 1100');
}

void t.test('a third node is added and removed by reloading, without a restart', async (t) => {
  const cluster = clusterFor(t);
  cluster.writeConf();
  const pair = PAIR.map((name) => cluster.node(name).start());
  const first = await cluster.node('haone').connect();
  await eventuallyValue(
    'the pair is together',
    () => members(first),
    (seen) => seen === 'haone,hatwo',
  );

  await settledStatus(first, 2);

  cluster.node('hathree').writeConf(withThird(cluster));
  const third = cluster.node('hathree').start();
  cluster.node('haone').writeConf(withThird(cluster));
  const reload = (): Promise<unknown> =>
    eventuallyValue(
      'the daemon is ready to reload',
      () => first.call('corosync.reload', { dry: false, user: 'test' }),
      (answer) => answer.ok || answer.fault.code !== 'not-ready',
    );
  t.match(await reload(), { ok: false, fault: { message: /hatwo differs in totem/ } });
  t.equal(await members(first), 'haone,hatwo', 'no member applied the change');

  cluster.node('hatwo').writeConf(withThird(cluster));
  t.match(await reload(), {
    ok: true,
    value: {
      outcome: 'reloaded on haone, hatwo',
      changes: [
        { key: 'totem.token', from: '1000', to: '1100', effect: 'now' },
        { key: 'quorum.two_node', from: '1', to: '0', effect: 'now' },
        { key: 'nodelist.node.hathree', from: '', effect: 'now' },
      ],
    },
  });
  await eventuallyValue(
    'the third is let in',
    () => members(first),
    (seen) => seen === 'haone,hatwo,hathree',
  );
  t.match(await settledStatus(first, 3), {
    value: { quorum: { expectedVotes: 3, needed: 2, quorate: true, strangers: [] } },
  });

  for (const name of [...PAIR, 'hathree']) cluster.node(name).writeConf(cluster.conf());
  t.match(await reload(), {
    ok: false,
    fault: { message: /hathree: .* no longer lists hathree \(nodeid 3\)/ },
  });
  await stopProcess(third, 'SIGTERM');
  await eventuallyValue(
    'it has left',
    () => members(first),
    (seen) => seen === 'haone,hatwo',
  );
  pair[0]?.kill('SIGHUP');
  await eventuallyValue(
    'SIGHUP asks for the same',
    () => cluster.node('hatwo').log(),
    (log) => log.includes('nodeid 3, ' + cluster.net + '.3 → (none) is now in effect'),
  );
  t.match(await settledStatus(first, 2), {
    value: { quorum: { expectedVotes: 2, flags: ['2Node', 'Quorate', 'WaitForAll'] } },
  });
  first.close();
});
