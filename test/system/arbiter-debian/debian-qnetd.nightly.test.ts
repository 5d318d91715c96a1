/**
 * Tests Holdfast daemons against Debian's corosync-qnetd, following the recorded session and quorum rows S116 to
 * S121.
 */
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { type HostLink, makeThreeHosts } from '@holdfast/harness/three-hosts.js';
import { type Count, HoldfastPair, type NodeName } from './holdfast-pair.ts';

const skip = missing({ packages: ['corosync', 'corosync-qnetd', 'iproute2'], root: true });
const timeout = 300_000;

const RING: HostLink = ['haone', 'hatwo'];
const FIRST: HostLink = ['haone', 'third'];
const SECOND: HostLink = ['hatwo', 'third'];

const ALL: Count = { isQuorate: true, total: 3, expected: 3, word: 'yes' };
const WINNER: Count = { ...ALL, total: 2 };
const LOSER: Count = { isQuorate: false, total: 1, expected: 3, word: 'no' };

// These tests mostly wait for timers, so run them in parallel.
t.jobs = 3;

async function pairBesideQnetd(t: Test, tls: 'off' | 'req'): Promise<HoldfastPair> {
  const pair = new HoldfastPair(await makeThreeHosts());
  t.teardown(() => {
    pair.close();
  });
  await pair.hosts.startQnetd(tls);
  return pair;
}

type Counts = (node: NodeName, count: Count, step: string) => Promise<void>;

function countsIn(t: Test, pair: HoldfastPair): Counts {
  return async (node, count, step) => {
    const isSo = t.same(await pair.waitForCount(node, count), count, `${step}: ${node}`);
    // Stop here, because every later step would time out.
    if (!isSo) throw new Error(await pair.hosts.must(node, 'crm corosync status qdevice'));
  };
}

/** Runs the session, which starts with no daemon running and ends with both nodes holding the quorum device vote. */
async function runSession(t: Test, pair: HoldfastPair, tls: RegExp): Promise<void> {
  const { cut, must } = pair.hosts;
  const counts = countsIn(t, pair);
  cut(FIRST, SECOND);
  await pair.start('haone');
  await counts('haone', { ...LOSER, expected: 2, word: 'none' }, 'S116, alone');
  cut(SECOND);
  await counts('haone', { ...WINNER, expected: 2 }, 'S117, with the vote');
  await pair.start('hatwo');
  await counts('haone', ALL, 'S118, hatwo has no connection');
  await counts('hatwo', { ...ALL, word: 'none' }, 'S118, the vote counts for all members');
  cut();
  await counts('hatwo', ALL, 'S119, both are connected');
  const clients = await must('third', 'corosync-qnetd-tool -l -v');
  t.equal(clients.match(tls)?.length, 2, `the server reports: ${clients}`);

  cut(RING, SECOND);
  await counts('hatwo', { ...LOSER, word: 'none' }, 'hatwo is cut off');
  await counts('haone', WINNER, 'the server has given hatwo up');
  cut();
  await counts('hatwo', ALL, 'it is back');
  await counts('haone', ALL, 'it is back');

  cut(RING);
  await counts('hatwo', LOSER, 'S120, split');
  await counts('haone', WINNER, 'S120, split');
  cut();
  await counts('haone', ALL, 'S121, healed');
  await counts('hatwo', ALL, 'S121, healed');
}

async function stopServer(t: Test, pair: HoldfastPair): Promise<void> {
  await pair.hosts.must('third', 'kill "$(cat /run/pid)"');
  for (const node of ['haone', 'hatwo'] as const)
    await countsIn(t, pair)(node, { ...WINNER, word: 'none' }, 'the server has stopped');
}

const SECURED = /TLS active:\s+Yes \(client certificate verified\)/g;

void t.test(
  'without TLS; heuristics added by a reload decide a split',
  { skip, timeout },
  async (t) => {
    const pair = await pairBesideQnetd(t, 'off');
    const { cut, must } = pair.hosts;
    const counts = countsIn(t, pair);
    pair.writeConf('tls: off');
    await runSession(t, pair, /TLS active:\s+No/g);

    const command = '/bin/sh -c "test -e $HOLDFAST_ROOT/well"';
    pair.writeConf(`tls: off\n}\nheuristics {\nmode: sync\nexec_well: ${command}`);
    await must('hatwo', 'touch "$HOLDFAST_ROOT/well" && crm corosync reload');
    cut(RING);
    await counts('haone', LOSER, 'its heuristics fail');
    await counts('hatwo', WINNER, 'its heuristics pass');
    const status = await must('haone', 'crm corosync status qdevice');
    t.match(status, 'Heuristics:  fail (mode sync): exec_well exited with status 1');
    cut();
    await counts('haone', ALL, 'healed');
    await stopServer(t, pair);
  },
);

void t.test(
  "with TLS and certificates created by Corosync's tools",
  { skip, timeout },
  async (t) => {
    const pair = await pairBesideQnetd(t, 'req');
    await pair.makeNssSet();
    pair.writeConf('tls: required');
    await runSession(t, pair, SECURED);
    await stopServer(t, pair);
  },
);

void t.test(
  'with TLS and the certificate created by crm cluster init qdevice',
  { skip, timeout },
  async (t) => {
    const pair = await pairBesideQnetd(t, 'req');
    const { addressOf, must, serveSsh } = pair.hosts;
    pair.writeConf(undefined);
    await Promise.all([pair.start('haone'), pair.start('hatwo'), serveSsh('hatwo', 'third')]);
    const counts = countsIn(t, pair);
    await counts('haone', { ...WINNER, word: 'none' }, 'a pair without it');
    await must('haone', `crm cluster init qdevice --qnetd-hostname ${addressOf('third')}`);
    await counts('hatwo', ALL, 'after the command');
    await Promise.all([pair.killAndForget('haone'), pair.killAndForget('hatwo')]);
    await runSession(t, pair, SECURED);
    await stopServer(t, pair);
  },
);
