import {
  answerSetupUnattended,
  answersFromFenceDevice,
  checkSetupAnswer,
  fenceKindNamed,
  firstNodeConf,
  firstNodeQuestions,
  formatSetupRecord,
  joiningNodeQuestions,
  newNodeSteps,
  parseArbitratorLogin,
  parseSetupRecord,
  sharedFenceDisks,
  type HostAddress,
  type SetupAnswers,
  planSetupUndo,
} from '#src/index.js';
import {
  isPossibleMemberAddress,
  matchRingAddresses,
  proposeRingAddresses,
} from '#src/host-network.js';
import { addConfNode, parseCorosyncConf } from '@holdfast/corosync-conf';
import t from 'tap';

function at(name: string, cidr: string): HostAddress {
  return { name, cidr, address: cidr.split('/')[0] ?? '' };
}

const LAN = at('eth0', '192.0.2.1/24');
const DIRECT = at('eth1', '10.0.0.1/30');

void t.test('one address is proposed for each network that can reach another host', (t) => {
  const rows: readonly [why: string, host: readonly HostAddress[], proposed: readonly string[]][] =
    [
      ['a cable', [LAN], ['192.0.2.1']],
      ['two networks', [LAN, DIRECT], ['192.0.2.1', '10.0.0.1']],
      ['a second cable in the same network', [LAN, at('eth1', '192.0.2.9/24')], ['192.0.2.1']],
      [
        'containers and tunnels',
        [at('docker0', '172.17.0.1/16'), at('tun0', '10.8.0.2/24'), LAN],
        ['192.0.2.1'],
      ],
      ['both versions on one cable', [at('eth0', '2001:db8::1/64'), LAN], ['192.0.2.1']],
      ['IPv6 alone', [at('eth0', 'fe80::1/64'), at('eth0', '2001:db8::1/64')], ['2001:db8::1']],
      ['no network yet', [at('lo', '127.0.0.1/8'), at('eth0', '169.254.3.4/16')], []],
    ];
  for (const [why, host, proposed] of rows)
    t.same(
      proposeRingAddresses(host).map(({ address }) => address),
      proposed,
      why,
    );
  t.end();
});

void t.test('a member address must be on a local network, unless routing is allowed', (t) => {
  const ours = [at('lo', '127.0.0.1/8'), LAN, at('docker0', '172.17.0.1/16')];
  const rows: readonly [address: string, near: boolean, routed: boolean, sameMachine: boolean][] = [
    ['192.0.2.7', true, true, true],
    ['192.0.2.1', false, false, true],
    ['127.0.0.2', false, false, true],
    ['172.17.0.2', false, true, true],
    ['198.51.100.7', false, true, false],
    ['169.254.1.1', false, false, false],
    ['255.255.255.255', false, false, false],
    ['2001:db8::7', false, true, false],
    ['0:0:0:0:0:0:0:1', false, false, false],
    ['fe80:0:0:0:0:0:0:7', false, false, false],
  ];
  for (const [address, ...wanted] of rows) {
    const found = [
      { isSameMachine: false, isRouted: false },
      { isSameMachine: false, isRouted: true },
      { isSameMachine: true, isRouted: false },
    ].map((where) => isPossibleMemberAddress(address, ours, where));
    t.strictSame(found, wanted, address);
  }
  t.end();
});

void t.test(
  "a new node's files are written before it starts, with a key and watchdog only if given",
  (t) => {
    const key = Uint8Array.of(1, 2);
    const state = { kind: 'empty-folder', path: 'var/lib/holdfast' };
    const keyFile = { kind: 'file', path: 'etc/holdfast/authkey', mode: 0o400 };
    const conf = {
      kind: 'file',
      path: 'etc/holdfast/corosync.conf',
      mode: 0o644,
      content: 'totem',
    };
    const device = '/dev/watchdog0';
    const content = `SBD_WATCHDOG_DEV=${device}\nSBD_WATCHDOG_TIMEOUT=5\n`;
    const watchdog = { kind: 'file', path: 'etc/holdfast/sbd', mode: 0o644, content };
    const start = [{ kind: 'boot' }, { kind: 'start' }];
    const stepsWith = (
      more: Partial<Parameters<typeof newNodeSteps>[0]>,
    ): ReturnType<typeof newNodeSteps> =>
      newNodeSteps({ key: undefined, conf: 'totem', watchdog: undefined, ...more });
    t.strictSame(stepsWith({}), [state, conf, ...start]);
    t.strictSame(stepsWith({ key: 'new' }), [state, keyFile, conf, ...start]);
    const disks = ['/dev/a', '/dev/b', '/dev/c'];
    t.match(stepsWith({ watchdog: { device, disks } })[2], {
      content: `${content}SBD_DEVICE="/dev/a;/dev/b;/dev/c"\n`,
    });
    t.strictSame(stepsWith({ key, watchdog: { device, disks: [] } }), [
      state,
      { ...keyFile, content: key },
      conf,
      watchdog,
      ...start,
    ]);
    t.end();
  },
);

void t.test("a joining host picks its address in each link's network", (t) => {
  const here = [
    at('eth1', '10.0.0.2/30'),
    at('eth0', '192.0.2.2/24'),
    at('eth0', '2001:db8:0:1::2/64'),
  ];
  const names = (theirs: readonly string[]): readonly (string | undefined)[] =>
    matchRingAddresses(theirs, here).map((each) => each?.address);
  t.same(names(['192.0.2.1', '10.0.0.1']), ['192.0.2.2', '10.0.0.2']);
  t.same(names(['198.51.100.1']), [undefined]);
  t.same(names(['2001:db8:0:1::1', '2001:db8:0:2::1']), ['2001:db8:0:1::2', undefined]);
  t.end();
});

void t.test(
  'unattended setup accepts the defaults and reports all missing answers at once',
  (t) => {
    const questions = (answers: SetupAnswers): ReturnType<typeof firstNodeQuestions> =>
      firstNodeQuestions([LAN], 'haone', answers);
    const nothing = answerSetupUnattended(questions, {});
    t.same(
      nothing.missing.map(({ option }) => option),
      ['fence'],
    );
    t.equal(nothing.answers['address'], '192.0.2.1');
    const pdu = answerSetupUnattended(questions, { fence: 'pdu' });
    t.same(
      pdu.missing.map(({ option }) => option),
      ['fence-address', 'fence-plug'],
    );
    t.equal(pdu.answers['password-file'], 'private');
    t.same(answerSetupUnattended(questions, { fence: 'manual' }).missing, []);
    t.end();
  },
);

void t.test('the second host is asked only for what cannot be derived from the first', (t) => {
  const known = answersFromFenceDevice('fence-pdu', {
    ip: '198.51.100.10',
    community: 'tea',
    pcmk_host_map: 'haone:1',
  });
  const cluster = { addresses: ['192.0.2.1'], known };
  const host = [at('eth0', '192.0.2.2/24')];
  const { answers, missing } = answerSetupUnattended(
    (given) => joiningNodeQuestions(host, 'hatwo', cluster, given),
    {},
  );
  t.same(
    missing.map(({ option }) => option),
    ['fence-plug'],
  );
  t.same(fenceKindNamed(answers['fence'])?.devices('hatwo', { ...answers, 'fence-plug': '2' })[0], {
    id: 'fence-hatwo',
    agent: 'fence-pdu',
    parameters: { pcmk_host_map: 'hatwo:2', ip: '198.51.100.10', community: 'tea' },
  });
  const inFile = { ...cluster, known: { ...known, 'password-file': 'lrm://' } };
  const asked = joiningNodeQuestions(host, 'hatwo', inFile, answers);
  const community = asked.find(({ option }) => option === 'password-file');
  t.match(community, { text: /community with write access$/ });
  t.equal(community?.proposal, undefined, 'a password file applies to only one device');
  // Answers are not reused for a different kind of device.
  const ipmi = joiningNodeQuestions(host, 'hatwo', cluster, { fence: 'ipmi' });
  t.equal(ipmi.find(({ option }) => option === 'fence-address')?.proposal, undefined);
  t.end();
});

void t.test('a joining host must fence through the same disk, with the same path', (t) => {
  const known = answersFromFenceDevice('fence-sbd', { devices: '/dev/a' });
  const cluster = { addresses: ['192.0.2.1'], known };
  const host = [at('eth0', '192.0.2.2/24')];
  const questions = (given: SetupAnswers): ReturnType<typeof joiningNodeQuestions> =>
    joiningNodeQuestions(host, 'hatwo', cluster, given);
  const { answers, missing } = answerSetupUnattended(questions, {});
  t.same(missing, []);
  t.match(answers, { fence: 'sbd', 'fence-disk': '/dev/a' });
  const [disk] = questions(answers).filter(({ option }) => option === 'fence-disk');
  t.match(disk && checkSetupAnswer(disk, '/dev/b'), /uses \/dev\/a for fencing, and every host/);
  const beside = { ...cluster, known: { fence: 'ipmi', 'fence-disk': '/dev/a' } };
  const sbd = answerSetupUnattended((given) => joiningNodeQuestions(host, 'hatwo', beside, given), {
    fence: 'sbd',
  });
  t.match(
    sbd.answers,
    { 'fence-disk': '/dev/a' },
    'the disk is reused even if the first device is of another kind',
  );
  t.end();
});

void t.test('a list of shared disks is accepted with any separator', (t) => {
  const disks = ['/dev/a', '/dev/b', '/dev/c'];
  for (const separator of [',', ', ', ';', ' ']) {
    const answers = { fence: 'sbd', 'fence-disk': disks.join(separator) };
    t.strictSame(sharedFenceDisks(answers), disks, separator);
    const device = fenceKindNamed('sbd')?.devices('haone', answers)[0];
    t.match(device, { parameters: { devices: disks.join(',') } });
    const known = answersFromFenceDevice('fence-sbd', { devices: disks.join(',') });
    const questions = fenceKindNamed('sbd')?.questions('hatwo', known) ?? [];
    for (const disk of questions) t.equal(checkSetupAnswer(disk, answers['fence-disk']), undefined);
  }
  t.strictSame(sharedFenceDisks({ fence: 'watchdog' }), []);
  t.end();
});

void t.test("the arbitrator's host follows the last @", (t) => {
  t.strictSame(parseArbitratorLogin('fd00::3'), { host: 'fd00::3', user: undefined });
  t.strictSame(parseArbitratorLogin('anna@corp@hathree'), { host: 'hathree', user: 'anna@corp' });
  t.end();
});

void t.test('an invalid answer is reported with the option, the value and the fix', (t) => {
  const fault = (
    option: string,
    answer: string,
    answers: SetupAnswers = {},
  ): string | undefined => {
    const question = firstNodeQuestions([LAN], 'haone', answers).find(
      (each) => each.option === option,
    );
    return question === undefined ? 'no such question' : checkSetupAnswer(question, answer);
  };
  t.equal(fault('address', '192.0.2.1'), undefined);
  t.equal(
    fault('address', '192.0.2.7'),
    '--address 192.0.2.7: 192.0.2.7 is not an address of this host; available addresses: 192.0.2.1 (eth0)',
  );
  t.match(fault('address', '192.0.2.1,192.0.2.1'), /192\.0\.2\.1 is listed twice; each link/);
  t.equal(fault('qnetd-hostname', 'anna@hathree'), undefined);
  t.match(fault('qnetd-hostname', 'anna@'), /enter a host name, an address, or USER@HOST/);
  t.match(fault('fence', 'apc'), /choose one of pdu, ipmi/);
  t.match(fault('fence-plug', '1 2', { fence: 'pdu' }), /enter an outlet such as 5, or 5,6/);
  t.match(fault('fence-plug', '', { fence: 'pdu' }), /a value is required/);
  for (const disks of ['/dev/a', '/dev/a,/dev/b', '/dev/a,/dev/b,/dev/c'])
    t.equal(fault('fence-disk', disks, { fence: 'sbd' }), undefined);
  for (const disks of ['sda', '/a,/b,/c,/d', '/dev/a,/dev/a,/dev/a'])
    t.match(fault('fence-disk', disks, { fence: 'sbd' }), /one to three distinct disks/);
  t.end();
});

void t.test(
  'the initial corosync.conf is encrypted, has one node, and can be extended to two',
  (t) => {
    const text = firstNodeConf('ha', 'haone', ['192.0.2.1', '10.0.0.1']);
    const one = parseCorosyncConf(text, 'corosync.conf');
    t.match(one, {
      ok: true,
      value: { totem: { sealed: true }, quorum: { twoNode: false }, refusals: [], warnings: [] },
    });
    const grown = addConfNode(text, { addresses: ['192.0.2.2', '10.0.0.2'], name: 'hatwo' });
    t.match(grown.ok && parseCorosyncConf(grown.value, 'corosync.conf'), {
      ok: true,
      value: {
        nodes: [{ name: 'haone' }, { name: 'hatwo' }],
        quorum: { twoNode: true },
        refusals: [],
      },
    });
    t.end();
  },
);

void t.test('a setup is rolled back in reverse order, and old files are restored', (t) => {
  const completed = [
    { kind: 'empty-folder', path: 'var/lib/holdfast' },
    { kind: 'file', path: 'etc/holdfast/authkey', keptAs: 'etc/holdfast/authkey.old' },
    { kind: 'boot' },
    { kind: 'start' },
  ] as const;
  t.same(planSetupUndo(completed), [
    { kind: 'stop' },
    { kind: 'no-boot' },
    { kind: 'put-back', path: 'etc/holdfast/authkey', from: 'etc/holdfast/authkey.old' },
    { kind: 'set-aside', path: 'var/lib/holdfast' },
  ]);
  t.same(
    planSetupUndo(completed.slice(0, 3))[0],
    { kind: 'stop' },
    'an interrupted start is also stopped',
  );
  const record = { command: 'init', node: 'haone', isComplete: false, completed } as const;
  t.same(parseSetupRecord(formatSetupRecord(record)), record);
  t.equal(parseSetupRecord('{"half'), undefined);
  t.equal(parseSetupRecord('null'), undefined);
  t.end();
});
