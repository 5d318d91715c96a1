/**
 * Tests `crm explain` for fencing, quorum, stops and commits, and the matching problem list at the end of `crm
 * status`.
 */
import { completeShellLine } from '#src/core/completion/line.js';
import { loadRootLevel } from '#src/commands/levels.js';
import t from 'tap';
import {
  BROKEN_DEVICE,
  FAILED,
  fence,
  FULL_DISK,
  given,
  givenUp,
  meta,
  NO_QUORUM,
  NOW,
  refusal,
  type Situation,
  STARTED,
  STOP_FAILED,
} from '../../support/troubled-pair.js';

const ROWS: readonly (readonly [
  why: string,
  situation: Situation,
  line: string,
  wanted: RegExp,
])[] = [
  [
    'a fence that is over',
    { daemon: { fences: [FAILED, fence({})] } },
    'fence',
    /^hatwo was fenced \(reboot\) at .*; the node is now a cluster member\n {2}because it stopped responding\n {2}by haone using pdu: .*\n {2}1 attempt failed earlier: pdu: no answer\n$/,
  ],
  [
    'none of this node',
    { daemon: { fences: [fence({})] } },
    'fence haone',
    /^no fencing of haone has been recorded/,
  ],
  [
    'none before that time',
    { daemon: { fences: [fence({})] } },
    'fence --at 1h',
    /^no fencing has been recorded/,
  ],
  [
    'a node that stays switched off',
    { hatwo: 'down', daemon: { fences: [fence({ action: 'off' })] } },
    'hatwo',
    /it was fenced \(off\)[^]*\nFix: crm fence on hatwo\n$/,
  ],
  [
    'a node that was shut down',
    { hatwo: 'down' },
    'hatwo',
    /it was shut down\nFix: on hatwo: crm cluster start\n$/,
  ],
  [
    'a fence that waits',
    {
      hatwo: 'lost',
      ops: STARTED,
      daemon: {
        fences: [
          fence({
            state: 'pending',
            endedAtMs: null,
            progress: { words: 'pdu waits out its delay', untilMs: NOW + 3000 },
          }),
        ],
      },
    },
    'fence',
    /haone has been fencing it \(reboot\) for 49.0 s: pdu waits out its delay, with at most 3.0 s remaining/,
  ],
  [
    'a fence that was given up',
    BROKEN_DEVICE,
    'fence',
    /^hatwo is not confirmed off, so web cannot be recovered\n {2}fencing by haone failed 2 times: pdu: no answer\n[^]*stopped retrying[^]*: crm resource cleanup pdu\nOr: .*: crm fence confirm hatwo\n$/,
  ],
  ['the resource behind it', BROKEN_DEVICE, 'web', /^web was last seen on hatwo[^]*pdu: no answer/],
  [
    'its stop',
    BROKEN_DEVICE,
    'stop web',
    /^web has not stopped on hatwo\n {2}hatwo is not confirmed off/,
  ],
  [
    'no device for the node',
    { ...BROKEN_DEVICE, daemon: { fencing: givenUp([], 'no fence device can fence hatwo') } },
    'fence',
    /Fix: configure a fence device for hatwo/,
  ],
  [
    'nobody fences without quorum',
    { hatwo: 'lost', quorum: NO_QUORUM },
    'fence',
    /it cannot be fenced: this partition has no quorum/,
  ],
  ['fencing is off', { isFencing: false }, 'fence', /fencing is disabled: stonith-enabled=false/],
  [
    'quorum',
    {},
    'quorum',
    /^this partition \(haone and hatwo\) has quorum\n {2}it has 2 of 2 votes, and 1 is needed\n {2}two_node/,
  ],
  [
    'too few votes',
    { hatwo: 'down', quorum: NO_QUORUM },
    'quorum',
    /1 of 2 votes, and 2 are needed; absent: hatwo\n {2}no response on link 0 \(10.0.1.2\)[^]*Or: make sure that hatwo is off, and accept that .* may be lost; then: crm quorum expected 1\n$/,
  ],
  [
    'wait_for_all',
    { hatwo: 'down', quorum: { ...NO_QUORUM, needed: 1, waitingFor: ['hatwo'] } },
    'quorum',
    /it is waiting for hatwo[^]*: crm quorum unblock\n$/,
  ],
  [
    'a resource without quorum',
    { hatwo: 'down', quorum: NO_QUORUM },
    'web',
    /^web cannot run here[^]*crm quorum expected 1/,
  ],
  [
    'a stop that failed',
    { isFencing: false, ops: STOP_FAILED },
    'stop',
    /^web could not be stopped on hatwo.*\n {2}its stop failed: error \(it is busy\)\n.*stonith-enabled=false\n.*: crm resource cleanup web hatwo\n$/,
  ],
  [
    'a stop of what is not managed',
    { ops: STARTED, webMeta: meta('target-role', 'Stopped') + meta('is-managed', 'false') },
    'stop hatwo',
    /is-managed=false for web\nFix: crm resource manage web\n$/,
  ],
  [
    'a stop behind one that has failed',
    { ops: STARTED, hasApp: true, isFencing: false, webMeta: meta('target-role', 'Stopped') },
    'stop web',
    /^web has not stopped on hatwo\n.*app[^]*crm resource cleanup app hatwo\n$/,
  ],
  [
    'another try is under way',
    {
      ...BROKEN_DEVICE,
      daemon: { ...BROKEN_DEVICE.daemon, fences: [FAILED, fence({ state: 'pending' })] },
    },
    'fence',
    /the cluster is still retrying/,
  ],
  ['no stop', { ops: STARTED }, 'stop', /^no stop is blocked/],
  [
    'no refusal',
    {},
    'commit',
    /^no member has recorded a refused change\n {2}the cluster is accepting changes\n$/,
  ],
  [
    'no refusal yet',
    { status: FULL_DISK },
    'commit',
    /a change would be refused now: haone cannot write/,
  ],
  [
    'a disk that is still full',
    { status: FULL_DISK, daemon: refusal({}) },
    'commit',
    /^"resource stop web" by ann on hatwo was refused[^]*refused again[^]*on haone: du -xah \/var /,
  ],
  ['a disk with room again', { daemon: refusal({}) }, 'commit', /\nFix: crm resource stop web\n$/],
  [
    'words with a masked secret are not to be typed',
    { daemon: refusal({ words: 'configure set pdu.password ******' }) },
    'commit',
    /\nFix: retry the change\n$/,
  ],
  [
    'it may have been repeated',
    { daemon: refusal({ version: '0.6.3' }) },
    'commit',
    /has changed since then[^]*: crm configure history\n$/,
  ],
  [
    'many faults',
    { daemon: refusal({ code: 'invalid', reasons: ['a', 'b', 'c'] }) },
    'commit',
    /\n {2}a\n {2}2 more reasons: crm explain commit --all\n/,
  ],
  ['a node with a full disk', { status: FULL_DISK }, 'haone', /^haone cannot write to its disk/],
  [
    'a node has no log of its own loss',
    { daemon: { fences: [fence({ target: 'haone', origin: 'hatwo' })] } },
    'failover',
    /\nFix: on hatwo: crm explain failover haone\n$/,
  ],
];

for (const [why, situation, line, wanted] of ROWS)
  void t.test(`explain ${line}: ${why}`, async (t) => {
    const { ask } = await given(t, situation);
    const { code, out, err } = await ask(`explain ${line}`);
    t.equal(code, 0, err);
    t.match(out, wanted);
    const lines = out.trimEnd().split('\n');
    t.ok(lines.length <= 6, 'at most six lines');
    t.match(JSON.parse((await ask(`explain ${line} --json`)).out), { answer: lines });
    t.ok((await ask(`explain ${line} --all`)).out.startsWith(`${lines.slice(0, 2).join('\n')}\n`));
  });

void t.test('status reports each problem once, with its start time and fixes', async (t) => {
  const problems = async (situation: Situation): Promise<string> =>
    (await (await given(t, situation)).ask('status')).out.split('What Is Wrong:\n')[1] ?? '';
  t.equal(await problems({ ops: STARTED }), '');
  const link = {
    link: 1,
    node: 'hatwo',
    state: 'down',
    rttMs: null,
    downs: 1,
    address: '',
    localAddress: '',
    sinceMs: NOW,
  } as const;
  const ring = {
    id: '1.8',
    state: 'operational',
    members: ['haone', 'hatwo'],
    addresses: [],
    links: [link, { ...link, link: 0, state: 'up' as const }],
  };
  t.match(
    await problems({
      ops: STARTED,
      status: { ring: { ...ring, links: [link, { ...link, link: 0 }] } },
    }),
    /^ {2}\* hatwo is silent: .*link 1 or link 0.*\n.*then fences it.*\n$/,
  );
  const rows: readonly (readonly [Situation, RegExp])[] = [
    [BROKEN_DEVICE, /pdu: no answer[^]*Or: .*crm fence confirm hatwo/],
    [{ ops: STARTED, status: FULL_DISK }, /haone cannot write/],
    [{ ops: STARTED, status: { ring } }, /link 1 between haone and hatwo is down/],
    [{ isFencing: false, ops: STOP_FAILED }, /it is busy/],
  ];
  for (const [situation, wanted] of rows) {
    const text = await problems(situation);
    t.match(text, wanted);
    t.match(text, /^ {2}\* .* \(since .*\)\n( {4}\* .*\n)+$/);
    t.match(text, '* Fix: ');
  }
});

void t.test('a resource and a topic with the same name can both be explained', async (t) => {
  const { ask } = await given(t, { device: 'fence' });
  t.match(await ask('explain fence'), {
    out: /^fence is stopped/,
    err: 'crm explain --topic fence',
  });
  t.match(await ask('explain --topic fence'), { out: /^no fencing has been recorded/ });
  t.match(await ask('explain fence hatwo'), { out: /^no fencing of hatwo/ });
});

void t.test('invalid arguments produce a one-line error', async (t) => {
  const { ask } = await given(t, {});
  const rows = [
    ['quorom', 1, /no resource, node or topic quorom.*quorum/],
    ['web hatwo', 64, /"web" takes no further arguments, but "hatwo"/],
    ['--topic web', 64, /"web" is not a topic; the topics are fence, /],
    ['quorum haone', 64, /unexpected argument "haone"/],
    ['quorum --at 5m', 64, /--at applies only to fence, failover/],
    ['fence --at soon', 64, /"soon" is not a valid time/],
    ['fence hatow', 105, /there is no node hatow.*hatwo/],
    ['stop wob', 105, /there is no resource or node wob.*web/],
  ] as const;
  for (const [line, code, err] of rows) {
    const said = await ask(`explain ${line}`);
    t.match(said, { code, err }, line);
    t.equal(`${said.out}${said.err}`.split('\n').length, 2, line);
  }
});

void t.test('topics and their arguments are completed', async (t) => {
  const { shell } = await given(t, {});
  const root = await loadRootLevel();
  const words = async (line: string): Promise<string> =>
    (await completeShellLine({ shell, root, level: root }, line)).candidates
      .map(({ word }) => word)
      .join(' ');
  t.equal(
    await words('explain '),
    'commit failover fence haone hatwo pdu quorum readiness stop wait web',
  );
  t.equal(await words('explain fence '), 'haone hatwo');
  t.equal(await words('explain stop w'), 'web');
  t.equal(await words('explain quorum h'), '');
});
