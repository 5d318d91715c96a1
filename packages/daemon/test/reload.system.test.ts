/** Tests adding and removing nodes and changing timeouts at run time. A reload is applied by all members or by none. */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import type { Client } from '@holdfast/ipc';
import {
  clientOf,
  conf,
  endDaemon,
  logOf,
  newPlace,
  type Place,
  removePlace,
  startDaemon,
  writeConf,
} from './support/daemons.ts';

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
function withThird(place: Place): string {
  const third = `  node {\n    ring0_addr: ${place.net}.3\n    name: hathree\n    nodeid: 3\n  }\n`;
  return conf(place)
    .replace('}\nquorum {', `${third}}\nquorum {`)
    .replace('two_node: 1', 'two_node: 0')
    .replace('token: 1000', 'token: 1100');
}

void t.test('a third node is added and removed by reloading, without a restart', async (t) => {
  const place = newPlace();
  for (const name of PAIR) writeConf(place, name, conf(place));
  const pair = PAIR.map((name) => startDaemon(place, name));
  t.teardown(async () => {
    await Promise.all(pair.map((child) => endDaemon(child, 'SIGKILL')));
    removePlace(place);
  });
  const first = await clientOf(place, 'haone');
  await eventuallyValue(
    'the pair is together',
    () => members(first),
    (seen) => seen === 'haone,hatwo',
  );

  await settledStatus(first, 2);

  writeConf(place, 'hathree', withThird(place));
  const third = startDaemon(place, 'hathree');
  t.teardown(() => endDaemon(third, 'SIGKILL'));
  writeConf(place, 'haone', withThird(place));
  const reload = (): Promise<unknown> =>
    eventuallyValue(
      'the daemon is ready to reload',
      () => first.call('corosync.reload', { dry: false, user: 'test' }),
      (answer) => answer.ok || answer.fault.code !== 'not-ready',
    );
  t.match(await reload(), { ok: false, fault: { message: /hatwo differs in totem/ } });
  t.equal(await members(first), 'haone,hatwo', 'no member applied the change');

  writeConf(place, 'hatwo', withThird(place));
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

  for (const name of [...PAIR, 'hathree']) writeConf(place, name, conf(place));
  t.match(await reload(), {
    ok: false,
    fault: { message: /hathree: .* no longer lists hathree \(nodeid 3\)/ },
  });
  await endDaemon(third, 'SIGTERM');
  await eventuallyValue(
    'it has left',
    () => members(first),
    (seen) => seen === 'haone,hatwo',
  );
  pair[0]?.kill('SIGHUP');
  await eventuallyValue(
    'SIGHUP asks for the same',
    () => logOf(place, 'hatwo'),
    (log) => log.includes('nodeid 3, ' + place.net + '.3 → (none) is now in effect'),
  );
  t.match(await settledStatus(first, 2), {
    value: { quorum: { expectedVotes: 2, flags: ['2Node', 'Quorate', 'WaitForAll'] } },
  });
  first.close();
});
