/** Tests quorum on two real daemons: manual unblocking, differing corosync.conf files, and reloading. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';
import { type Client } from '@holdfast/ipc';

async function quorumOf(client: Client) {
  const answer = await client.call('cluster.status', {});
  if (!answer.ok) throw new Error(answer.fault.message);
  return { ...answer.value.quorum, members: answer.value.ring.members.length };
}

void t.test(
  'a lone node is unblocked, a differing corosync.conf is reported, and both nodes reload',
  async (t) => {
    const cluster = clusterFor(t);
    const byMajority = (text: string): string => text.replace('two_node: 1', 'two_node: 0');
    cluster.node('haone').writeConf(cluster.conf());
    cluster.node('hatwo').writeConf(cluster.conf({ totem: '  join: 60\n' }));
    cluster.node('haone').start();
    const first = await cluster.node('haone').connect();
    await eventuallyValue(
      'haone is alone in a ring',
      () => quorumOf(first),
      (seen) => seen.members === 1,
    );
    await eventuallyValue(
      'haone takes the word',
      () => first.call('quorum.unblock', { user: 'test' }),
      (seen) => seen.ok,
    );
    t.match(await quorumOf(first), { quorate: true, waitingFor: [] });
    const status = await first.call('cluster.status', {});
    t.match(
      status.ok ? status.value.warnings.join('\n') : '',
      /cluster traffic is neither encrypted nor authenticated/,
    );
    t.match(cluster.node('haone').log(), /no longer waiting for absent nodes: requested on haone/);

    const two = cluster.node('hatwo').start();
    const second = await cluster.node('hatwo').connect();
    await eventuallyValue(
      'hatwo joins the quorate one',
      () => quorumOf(second),
      (seen) => seen.quorate,
    );
    // Members apply messages independently, so a response from one does not imply that the other has caught up.
    await waitForMembers(cluster.node('haone'), ['haone', 'hatwo']);
    t.same((await quorumOf(first)).strangers, [{ node: 'hatwo', sections: ['totem'] }]);
    t.same((await quorumOf(second)).strangers, [{ node: 'haone', sections: ['totem'] }]);

    const reload = (client: Client, dry: boolean) =>
      client.call('corosync.reload', { dry, user: 'test' });
    t.match(await reload(first, false), {
      ok: false,
      fault: {
        message:
          /^the configuration was not reloaded on any node: hatwo differs in totem, compared with haone/,
      },
    });
    cluster.node('haone').writeConf(cluster.conf().replace('two_node: 1', 'two_nodes: 1'));
    t.match(await reload(second, false), {
      ok: false,
      fault: {
        message: /haone: .*corosync\.conf:\d+: quorum\.two_nodes .*did you mean "two_node"/,
      },
    });

    const changed = byMajority(cluster.conf({ totem: '  join: 60\n' }));
    for (const name of ['haone', 'hatwo']) cluster.node(name).writeConf(changed);
    const changes = [
      { key: 'totem.join', from: '50', to: '60', effect: 'now' },
      { key: 'quorum.two_node', from: '1', to: '0', effect: 'now' },
    ];
    t.match(await reload(first, true), { ok: true, value: { changes } });
    t.match((await quorumOf(first)).flags, ['2Node'], 'a dry run changes nothing');
    t.match(await reload(first, false), {
      ok: true,
      value: { outcome: 'reloaded on haone, hatwo', changes },
    });
    for (const client of [first, second]) {
      const quorum = await eventuallyValue(
        'the reload is applied',
        () => quorumOf(client),
        ({ needed }) => needed === 2,
      );
      t.match(quorum, { quorate: true, needed: 2 });
      t.notOk(quorum.flags.includes('2Node'));
    }
    t.same((await quorumOf(first)).strangers, [], 'the files match without a restart');
    const logWith = (name: string, key: string): Promise<string> =>
      eventuallyValue(
        `${name} logs ${key}`,
        () => cluster.node(name).log(),
        (log) => log.includes(key),
      );
    t.match(
      await logWith('hatwo', 'quorum.two_node: 1'),
      /quorum\.two_node: 1 → 0 is now in effect/,
    );
    t.match(await logWith('haone', 'totem.join: 50'), /totem\.join: 50 → 60 is now in effect/);
    t.match(await second.call('quorum.expect', { votes: 3, user: 'test' }), { ok: true });
    const raised = await eventuallyValue(
      'haone expects three votes',
      () => quorumOf(first),
      ({ expectedVotes }) => expectedVotes === 3,
    );
    t.match(raised, { expectedVotes: 3, needed: 2, quorate: true });
    await stopProcess(two, 'SIGKILL');
    await eventuallyValue(
      'a majority is needed now',
      () => quorumOf(first),
      (seen) => !seen.quorate,
    );
    first.close();
    second.close();
  },
);
