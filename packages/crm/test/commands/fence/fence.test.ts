/** Tests the `fence` level: status output, and confirmation before power is cut. */
import { fenceProofSentence, formatAge } from '@holdfast/crm-status';
import type { FencePath, FencingStatus } from '@holdfast/ipc';
import t from 'tap';
import { fakeDaemon, type FakeDaemon } from '../../support/fake-daemon.js';
import { shellFor } from '../../support/crm.js';

/** The current time as seen by the test shell. */
const NOW = Date.UTC(2026, 10, 25);
const DAY = 24 * 3_600_000;

function path(device: string, goodAtMs: number | null, last: FencePath['last'] = null): FencePath {
  return { target: 'hatwo', device, executor: 'haone', goodAtMs, last };
}

function good(atMs: number): FencePath['last'] {
  return { kind: 'asked', isGood: true, words: 'status: on', tookMs: 40, atMs };
}

const TARGET: FencingStatus['targets'][number] = {
  isMember: true,
  node: 'hatwo',
  levels: [['bmc2'], ['pdu1', 'pdu2']],
  attempts: null,
  isHeld: false,
  budgetMs: 72_000,
};

async function withDevices(daemon: FakeDaemon): Promise<void> {
  const shell = await shellFor(daemon);
  await shell.run(
    'configure primitive bmc2 stonith:fence_ipmilan params ip=10.0.9.2 pcmk_host_list=hatwo',
  );
}

void t.test('fence status shows levels, path checks, failures and held nodes', async (t) => {
  const daemon = await fakeDaemon(t);
  await withDevices(daemon);
  daemon.fencing = {
    targets: [
      { ...TARGET, attempts: { failures: 10, reason: 'bmc2: login denied', nextAtMs: null } },
      {
        ...TARGET,
        node: 'haone',
        levels: [],
        isHeld: true,
        attempts: { failures: 2, reason: 'no answer', nextAtMs: NOW + 4000 },
      },
    ],
    paths: [
      path('bmc2', NOW - 3 * DAY, good(NOW - 3 * DAY)),
      path('pdu1', NOW - 40 * DAY, {
        kind: 'cycled',
        isGood: false,
        words: 'no answer',
        tookMs: 20_000,
        atMs: NOW - DAY,
      }),
      path('pdu2', null),
    ],
  };
  daemon.fences = [
    {
      id: 'f',
      target: 'hatwo',
      action: 'reboot',
      state: 'pending',
      origin: 'haone',
      tried: [],
      detail: 'hatwo is lost',
      progress: { words: 'bmc2: off, try 1', untilMs: NOW + 1000 },
      devices: [],
      startedAtMs: NOW,
      endedAtMs: null,
    },
  ];
  const shell = await shellFor(daemon);
  t.equal(await shell.run('fence status'), 0);
  const lines = shell.said.out.split('\n');
  for (const line of [
    'bmc2 (stonith:fence_ipmilan)',
    '  level 1: bmc2',
    '  level 2: pdu1 and pdu2',
    '  via bmc2 from haone: verified 3 days ago by a drill (status: on, 40ms)',
    '  via pdu1 from haone: FAILED when tested 1 day ago by real fencing (no answer); it last worked 40 days ago',
    '  via pdu2 from haone: NEVER TESTED',
    '  2 consecutive fencing attempts FAILED: no answer; retrying in 4s',
    'Fencing: 1 of 3 paths were NEVER TESTED; 1 FAILED the last test (crm fence drill NODE)',
  ]) {
    t.ok(lines.includes(line), `${line}\nin\n${shell.said.out}`);
  }
  t.match(
    shell.said.out,
    /10 consecutive fencing attempts FAILED: bmc2: login denied; retries exhausted, manual action/,
  );
  t.match(shell.said.out, /NO DEVICE can fence it/);
  t.match(shell.said.out, /it is back online, but will not rejoin until the fencing/);
  t.match(shell.said.out, /is in progress: hatwo is lost; current step: bmc2: off, try 1/);
  const one = await shellFor(daemon);
  t.equal(await one.run('fence status hatwo --json'), 0);
  const read = JSON.parse(one.said.out) as { targets: { node: string }[] };
  t.same(
    read.targets.map(({ node }) => node),
    ['hatwo'],
  );
  const said = one.said.out;
  one.said.out = '';
  t.equal(await one.run('fence status HATWO --json'), 0);
  t.equal(one.said.out, said, 'node names are case-insensitive');
  t.equal(await one.run('fence status hatow'), 105);
});

void t.test('a failed fencing operation is the last attempt of its paths', async (t) => {
  const daemon = await fakeDaemon(t);
  await withDevices(daemon);
  const shown = async (goodAtMs: number): Promise<string> => {
    const paths = ['bmc2', 'pdu1', 'pdu2'].map((id) => path(id, goodAtMs, good(goodAtMs)));
    daemon.fencing = { targets: [TARGET], paths };
    const shell = await shellFor(daemon);
    await shell.run('fence status');
    return shell.said.out;
  };
  daemon.fences = [
    {
      ...{ id: 'f', target: 'hatwo', action: 'reboot', state: 'failed', origin: 'haone' },
      ...{ reason: 'hatwo is lost', detail: 'pdu1: no answer', lastDevice: 'pdu1' },
      ...{ tried: [], progress: null, devices: [], startedAtMs: NOW - 9000, endedAtMs: NOW - 1000 },
    },
  ];
  const failed = await shown(NOW - DAY);
  t.match(
    failed,
    'pdu1 from haone: FAILED when tested just now by real fencing (no answer); it last worked 1 day ago',
  );
  t.match(failed, 'bmc2 from haone: FAILED', 'the earlier level has failed too');
  t.match(failed, 'pdu2 from haone: verified');
  t.match(failed, 'Fencing: the last attempt FAILED just now (hatwo via');
  t.notMatch(await shown(NOW), /FAILED (when|just)/, 'a later success replaces it');
});

void t.test('fence status shows the age of the oldest path check', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  daemon.fencing = {
    targets: [TARGET],
    paths: [path('a', NOW - DAY, good(NOW - DAY)), path('b', NOW - 9 * DAY, good(NOW - 9 * DAY))],
  };
  t.equal(await shell.run('status'), 0);
  t.notMatch(shell.said.out, /Fencing:|Fast failover:/, 'the line Failover covers the tests');
  t.equal(await shell.run('fence status'), 0);
  t.match(
    shell.said.out,
    'Fencing: the oldest successful test was 9 days ago (hatwo via b from haone)\n',
  );
  t.equal(
    fenceProofSentence([path('a', null)], NOW).includes('1 of 1 paths were NEVER TESTED'),
    true,
  );
  t.match(
    fenceProofSentence([{ ...path('dog', null), isWatchdog: true }], NOW),
    '(crm fence drill hatwo --really --device dog)',
  );
});

void t.test('an age is shown in a single unit', (t) => {
  const rows = [
    { age: 0, is: 'just now' },
    { age: 59_000, is: 'just now' },
    { age: 60_000, is: '1 minute ago' },
    { age: 2 * 3_600_000 + 5, is: '2 hours ago' },
    { age: 3 * DAY, is: '3 days ago' },
    { age: -5000, is: 'just now' },
  ];
  for (const { age, is } of rows) t.equal(formatAge(NOW - age, NOW), is);
  t.end();
});

void t.test('race prints each partition scenario, and fails if any is unsafe', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.race = {
    cuts: [
      {
        sides: [['haone'], ['hatwo']],
        shots: [
          {
            by: 'haone',
            target: 'hatwo',
            devices: ['f2'],
            leastMs: 2200,
            mostMs: 2200,
            timeoutMs: 20_000,
          },
          {
            by: 'hatwo',
            target: 'haone',
            devices: ['f1'],
            leastMs: 17_200,
            mostMs: 20_200,
            timeoutMs: 1,
          },
        ],
        survivors: ['haone'],
        verdict: 'haone survives if f2 acts within 12s',
        isSafe: true,
      },
    ],
    notes: ['times count from the cut'],
  };
  const shell = await shellFor(daemon);
  t.equal(await shell.run('fence race'), 0);
  t.equal(
    shell.said.out,
    [
      'Split haone | hatwo',
      '  haone fences hatwo after 2.2s, using f2',
      '  hatwo fences haone after 17.2s to 20.2s, using f1',
      '  => haone survives if f2 acts within 12s',
      'Note: times count from the cut',
      '',
    ].join('\n'),
  );
  const [cut] = daemon.race.cuts;
  if (cut === undefined) throw new Error('one cut');
  daemon.race = { cuts: [{ ...cut, isSafe: false, verdict: 'BOTH MAY GO DOWN' }], notes: [] };
  t.equal(await shell.run('fence race'), 1);
  t.match(shell.said.out, /DANGER: BOTH MAY GO DOWN/);
});

void t.test(
  'a drill queries status, and --really requires confirmation and uses each device',
  async (t) => {
    const daemon = await fakeDaemon(t);
    daemon.fencing = { targets: [TARGET], paths: [path('bmc2', null), path('pdu1', null)] };
    const shell = await shellFor(daemon);
    t.equal(await shell.run('fence drill hatwo'), 0);
    t.equal(await shell.run('fence drill HaTwo --device pdu1'), 0);
    t.match(shell.said.out, /hatwo by every device: asked\nhatwo by pdu1: asked/);
    t.equal(
      await shell.run('fence drill hatwo --really'),
      107,
      'confirmation is impossible without a terminal',
    );
    t.equal(await shell.run('fence drill hatwo --realy'), 64);
    t.match(shell.said.err, /unknown option --realy; did you mean --really\?/);
    t.equal(await shell.run('fence drill hatwo --device'), 64);
    t.equal(await shell.run('fence drill hathree'), 105);
    const asked = daemon.asked.filter(({ method }) => method === 'fence.drill');
    t.equal(asked.length, 2);
    const forced = await shellFor(daemon, true);
    t.equal(await forced.run('fence drill hatwo --really'), 0);
    t.equal(
      forced.said.out,
      'hatwo via bmc2: hatwo by bmc2: cycled\nhatwo via pdu1: hatwo by pdu1: cycled\n',
    );
  },
);

void t.test('reboot and off require confirmation, but on does not', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  t.equal(await shell.run('fence reboot hatwo'), 107);
  t.equal(await shell.run('fence off hatwo'), 107);
  t.equal(await shell.run('fence on hatwo'), 0);
  const forced = await shellFor(daemon, true);
  t.equal(await forced.run('fence off hatwo'), 0);
  t.equal(await forced.run('fence reboot hatwo'), 0);
  t.same(
    daemon.asked
      .filter(({ method }) => method === 'fence.request')
      .map(({ params }) => (params as { action: string }).action),
    ['on', 'off', 'reboot'],
  );
});

void t.test('verify warns about risky fencing configurations', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  await shell.run(
    'configure primitive pdu stonith:fence_apc_snmp params ip=10.0.1.9 pcmk_host_map="haone:1;hatwo:2"',
  );
  t.equal(await shell.run('verify'), 0);
  t.match(
    shell.said.err,
    /pdu: ip="10.0.1.9": the device is on the same network as the ring \(10.0.1.1\)/,
  );
  t.match(shell.said.err, /hatwo: pdu is the only way to fence this node/);
  await shell.run(
    'configure primitive odd stonith:fence_apc_snmp params ip=10.0.2.9 pcmk_host_list=hatow',
  );
  await shell.run('verify');
  t.match(
    shell.said.err,
    /odd: pcmk_host_list="hatow": there is no node hatow; did you mean hatwo/,
  );
});
