/**
 * Tests Holdfast daemons against Debian's corosync-qnetd, following the recorded session and quorum rows S116 to
 * S121.
 */
import t, { type Test } from 'tap';
import { type HostLink, hostsFor, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { type Count, HoldfastPair, type NodeName, startQnetd } from './holdfast-pair.ts';

const skip = missingSystemdHosts(['corosync-qnetd', 'corosync-qdevice']);
const timeout = 300_000;

const RING: HostLink = ['haone', 'hatwo'];
const FIRST: HostLink = ['haone', 'hathree'];
const SECOND: HostLink = ['hatwo', 'hathree'];

const ALL: Count = { isQuorate: true, total: 3, expected: 3, word: 'yes' };
const WINNER: Count = { ...ALL, total: 2 };
const LOSER: Count = { isQuorate: false, total: 1, expected: 3, word: 'no' };

async function pairBesideQnetd(t: Test, tls: 'off' | 'req'): Promise<HoldfastPair> {
  const hosts = await hostsFor(t, { count: 3 });
  await startQnetd(hosts.three, tls);
  return new HoldfastPair(hosts);
}

type Counts = (node: NodeName, count: Count, step: string) => Promise<void>;

function countsIn(t: Test, pair: HoldfastPair): Counts {
  return async (node, count, step) => {
    const isSo = t.same(await pair.waitForCount(node, count), count, `${step}: ${node}`);
    // Stop here, because every later step would time out.
    if (!isSo) throw new Error(await pair.hosts.host(node).must('crm corosync status qdevice'));
  };
}

/** Runs the session, which starts with no daemon running and ends with both nodes holding the quorum device vote. */
async function runSession(t: Test, pair: HoldfastPair, tls: RegExp): Promise<void> {
  const { hosts } = pair;
  const counts = countsIn(t, pair);
  await hosts.partition(FIRST, SECOND);
  await pair.start('haone');
  // Unlike Corosync, Holdfast expects the device's vote before it has seen the device, and implies wait_for_all.
  await counts('haone', { ...LOSER, word: 'none' }, 'S116, alone');
  await hosts.partition(SECOND);
  await counts('haone', { ...WINNER, isQuorate: false }, 'S117, with the vote');
  await pair.start('hatwo');
  await counts('haone', ALL, 'S118, hatwo has no connection');
  await counts('hatwo', { ...ALL, word: 'none' }, 'S118, the vote counts for all members');
  await hosts.partition();
  await counts('hatwo', ALL, 'S119, both are connected');
  const clients = await hosts.three.must('corosync-qnetd-tool -l -v');
  t.equal(clients.match(tls)?.length, 2, `the server reports: ${clients}`);

  await hosts.partition(RING, SECOND);
  await counts('hatwo', { ...LOSER, word: 'none' }, 'hatwo is cut off');
  await counts('haone', WINNER, 'the server has given hatwo up');
  await hosts.partition();
  await counts('hatwo', ALL, 'it is back');
  await counts('haone', ALL, 'it is back');

  await hosts.partition(RING);
  await counts('hatwo', LOSER, 'S120, split');
  await counts('haone', WINNER, 'S120, split');
  await hosts.partition();
  await counts('haone', ALL, 'S121, healed');
  await counts('hatwo', ALL, 'S121, healed');
}

async function stopServer(t: Test, pair: HoldfastPair): Promise<void> {
  await pair.hosts.three.must('systemctl stop corosync-qnetd');
  for (const node of ['haone', 'hatwo'] as const)
    await countsIn(t, pair)(node, { ...WINNER, word: 'none' }, 'the server has stopped');
}

const SECURED = /TLS active:\s+Yes \(client certificate verified\)/g;

void t.test(
  'without TLS; heuristics added by a reload decide a split',
  { skip, timeout },
  async (t) => {
    const pair = await pairBesideQnetd(t, 'off');
    const { hosts } = pair;
    const counts = countsIn(t, pair);
    await pair.writeConf('tls: off');
    await runSession(t, pair, /TLS active:\s+No/g);

    const command = '/bin/sh -c "test -e /well"';
    await pair.writeConf(`tls: off\n}\nheuristics {\nmode: sync\nexec_well: ${command}`);
    await hosts.two.must('touch /well && crm corosync reload');
    await hosts.partition(RING);
    await counts('haone', LOSER, 'its heuristics fail');
    await counts('hatwo', WINNER, 'its heuristics pass');
    const status = await hosts.one.must('crm corosync status qdevice');
    t.match(status, 'Heuristics:  fail (mode sync): exec_well exited with status 1');
    await hosts.partition();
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
    await pair.writeConf('tls: required');
    await runSession(t, pair, SECURED);
    await stopServer(t, pair);
  },
);

void t.test(
  'with TLS and the certificate created by crm cluster init qdevice',
  { skip, timeout },
  async (t) => {
    const pair = await pairBesideQnetd(t, 'req');
    const { hosts } = pair;
    await hosts.one.authorizeOn(hosts.two, hosts.three);
    await pair.writeConf(undefined);
    await Promise.all([pair.start('haone'), pair.start('hatwo')]);
    const counts = countsIn(t, pair);
    await counts('haone', { ...WINNER, word: 'none' }, 'a pair without it');
    await hosts.one.must(`crm cluster init qdevice --qnetd-hostname ${hosts.three.address}`);
    await counts('hatwo', ALL, 'after the command');
    await Promise.all([pair.killAndForget('haone'), pair.killAndForget('hatwo')]);
    await runSession(t, pair, SECURED);
    await stopServer(t, pair);
  },
);
