/**
 * Tests threads, sockets and encryption together. Every multicast message must be delivered identically on all nodes.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import {
  areTogether,
  type Member,
  newPlace,
  optionsOf,
  type Place,
  removePlace,
  type RingChoice,
  startMember,
} from './support/rings.js';

async function startAll(place: Place, choice: RingChoice): Promise<Member[]> {
  const ids = Array.from({ length: choice.nodes }, (_, index) => index + 1);
  const members = await Promise.all(ids.map((id) => startMember(optionsOf(place, id, choice))));
  await eventually('all are together', () => areTogether(members));
  return members;
}

async function end(place: Place, members: readonly Member[]): Promise<void> {
  await Promise.all(members.map(({ thread }) => thread.close()));
  removePlace(place);
}

const bytes = (text: string): Uint8Array => Buffer.from(text, 'latin1');

void t.test(
  'three nodes with encryption deliver the same messages in the same order',
  async (t) => {
    const place = newPlace();
    const members = await startAll(place, { nodes: 3, key: randomBytes(256) });
    const large = 'L'.repeat(200_000);
    for (let count = 0; count < 300; count += 1)
      for (const { id, thread } of members) thread.multicast(bytes(`${id}/${count}`));
    members[0]?.thread.multicast(bytes(large));
    await eventuallyValue(
      'all is delivered',
      () => members.map(({ delivered }) => delivered.length),
      (counts) => counts.every((count) => count === 901),
    );
    const [first, ...others] = members.map(({ delivered }) => delivered);
    for (const other of others)
      t.ok(
        other.every((each, at) => each === first?.[at]),
        'all nodes deliver in the same order',
      );
    t.ok(first?.includes(`1:${large}`), 'the large message is intact');
    for (const { id } of members) {
      const own = first?.filter((each) => each.startsWith(`${id}:${id}/`));
      t.same(
        own,
        Array.from({ length: 300 }, (_, count) => `${id}:${id}/${count}`),
        'the messages of each sender keep their order',
      );
    }
    const status = await members[0]?.thread.status();
    t.match(status?.sealing, { cipher: /gcm|poly/, keys: 'settled', counters: { forged: 0 } });
    t.equal(status?.links.paths.length, 2);
    t.ok(status?.links.paths.every(({ state, rttMs }) => state === 'up' && (rttMs?.mean ?? 0) > 0));
    const seq = Number(readFileSync(join(place.folder, 'seq-1'), 'utf8'));
    t.ok(seq > 0, 'the ring sequence is on disk');
    await end(place, members);
  },
);

void t.test('a node with a different key cannot join or disturb the ring', async (t) => {
  const place = newPlace();
  const key = randomBytes(256);
  const choice = { nodes: 3, key };
  const stranger = await startMember(optionsOf(place, 3, { ...choice, key: randomBytes(256) }));
  const members = await Promise.all([1, 2].map((id) => startMember(optionsOf(place, id, choice))));
  await eventually('the two with the key are together', () => areTogether(members));
  await sleep(500);
  t.ok(areTogether(members));
  t.equal(stranger.memberships.at(-1)?.members.join(), '3', 'the node with the wrong key is alone');
  const status = await members[0]?.thread.status();
  const counters = status?.sealing.counters;
  t.ok(
    (counters?.otherKey ?? 0) + (counters?.forged ?? 0) > 0,
    'its datagrams are counted as rejected',
  );
  await end(place, [...members, stranger]);
});

void t.test(
  'key rotation under load loses no message and causes no membership change',
  async (t) => {
    const place = newPlace();
    const choice = { nodes: 3, key: randomBytes(256), tokenMs: 300 };
    const members = await startAll(place, choice);
    const before = members.map(({ memberships }) => memberships.length);
    const next = randomBytes(256);
    const keysOf = async (): Promise<readonly string[]> => {
      const all = await Promise.all(members.map(({ thread }) => thread.status()));
      return all.map(({ sealing }) => `${sealing.keys} ${sealing.fingerprint}`);
    };
    const old = (await keysOf())[0];
    let sent = 0;
    const load = setInterval(() => {
      for (const { id, thread } of members) thread.multicast(bytes(`${id}/${sent}`));
      sent += 1;
    }, 1);
    for (const { id, thread } of members) {
      await sleep(100);
      const { ring, links, addresses } = optionsOf(place, id, choice);
      await thread.reload({ ring, links, addresses, key: next });
    }
    let keys: readonly string[] = [];
    const isSettled = (): boolean =>
      keys.every((each) => each === keys[0] && each.startsWith('settled'));
    await eventually('all members use the same key', async () => {
      keys = await keysOf();
      return (keys.length === 3 && isSettled()) || keys;
    });
    t.ok(isSettled(), keys.join(', '));
    t.not(keys[0], old, 'the new key is in use everywhere');
    clearInterval(load);
    await eventuallyValue(
      'all arrived',
      () => members.map(({ delivered }) => delivered.length),
      (counts) => counts.every((count) => count === 3 * sent),
    );
    const [first, ...others] = members.map(({ delivered }) => delivered.join());
    for (const other of others)
      t.equal(other === first, true, 'all nodes deliver in the same order');
    t.same(
      members.map(({ memberships }) => memberships.length),
      before,
      'no new ring',
    );
    t.match(members[0]?.notes, /key-loaded/);
    t.match(members[0]?.notes.join(), /key-active.*key-retired/);
    await end(place, members);
  },
);

void t.test('a second link takes over without a membership change', async (t) => {
  const place = newPlace();
  const choice = { nodes: 2, links: 2, key: randomBytes(64) };
  const members = await startAll(place, choice);
  await eventually('both links are up', () =>
    members.every(({ links }) => links.includes('link-up 1')),
  );
  const before = members.map(({ memberships }) => memberships.length);
  let sent = 0;
  const load = setInterval(() => {
    for (const { id, thread } of members) thread.multicast(bytes(`${id}/${sent}`));
    sent += 1;
  }, 1);
  await sleep(200);
  const [one] = members;
  const { ring, links, addresses } = optionsOf(place, 1, choice);
  // Node 1 stops listening on link 0, which looks like an unplugged cable to node 2.
  await one?.thread.reload({ ring, links, addresses: addresses.slice(1), key: undefined });
  await eventuallyValue(
    'the other end notices',
    () => members[1]?.links.includes('link-down 0'),
    (seen) => seen === true,
  );
  await sleep(200);
  clearInterval(load);
  await eventuallyValue(
    'all arrived',
    () => members.map(({ delivered }) => delivered.length),
    (counts) => counts.every((count) => count === 2 * sent),
  );
  t.equal(
    members[0]?.delivered.join() === members[1]?.delivered.join(),
    true,
    'both nodes deliver in the same order',
  );
  t.same(
    members.map(({ memberships }) => memberships.length),
    before,
    'no new ring',
  );
  await end(place, members);
});

void t.test(
  'a node can rejoin after losing its disk and having a wrong clock corrected',
  async (t) => {
    const place = newPlace();
    const choice = { nodes: 2, key: randomBytes(64) };
    const ahead = 4_000 * 86_400_000;
    const options = [1, 2].map((id) => optionsOf(place, id, choice));
    const [one, two] = await Promise.all(
      options.map((each) => startMember({ ...each, incarnation: each.incarnation + ahead })),
    );
    if (one === undefined || two === undefined) throw new Error('no members');
    await eventually('they are together', () => areTogether([one, two]));
    await two.thread.close();
    rmSync(join(place.folder, 'life-2'));
    rmSync(join(place.folder, 'seq-2'));
    const again = await startMember(optionsOf(place, 2, choice));
    await eventually('it is back', () => areTogether([one, again]));
    again.thread.multicast(bytes('here'));
    await eventuallyValue(
      'it is heard',
      () => one.delivered,
      (seen) => seen.includes('2:here'),
    );
    t.pass();
    await end(place, [one, again]);
  },
);

void t.test('a clean leave is noticed promptly, and the restarted node can rejoin', async (t) => {
  const place = newPlace();
  // Use a long token timeout, so that token loss cannot be what removes the node, even on a busy host.
  const choice = { nodes: 2, key: randomBytes(64), tokenMs: 8000 };
  const members = await startAll(place, choice);
  const [one, two] = members;
  if (one === undefined || two === undefined) throw new Error('no members');
  await two.thread.leave();
  await two.thread.close();
  await eventually('the other is alone', () => areTogether([one]), { timeoutMs: 6000 });
  const again = await startMember(optionsOf(place, 2, choice));
  await eventually('it is back', () => areTogether([one, again]));
  t.pass();
  await end(place, [one, again]);
});

void t.test(
  'a node whose main thread stalls drops out of the ring, and then rejoins',
  async (t) => {
    const place = newPlace();
    const stalled = await startMember({ ...optionsOf(place, 1, { nodes: 2 }), stallMsMax: 600 });
    const peer = await startMember(optionsOf(place, 2, { nodes: 2 }));
    t.teardown(() => end(place, [stalled, peer]));
    await eventually('both are together', () => areTogether([stalled, peer]));
    const before = peer.memberships.length;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 8000);
    await eventually('the node notices its freeze', () => stalled.notes.includes('frozen'));
    await eventually('the peer was alone', () =>
      peer.memberships.slice(before).some(({ members }) => members.length === 1),
    );
    await eventually('both are together again', () => areTogether([stalled, peer]));
    t.same(
      [stalled, peer].map(({ notes }) => notes.includes('stalled')),
      [true, false],
    );
  },
);
