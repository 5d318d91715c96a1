/** Tests how quorum.device.heuristics is parsed, validated, compared, and written by `cluster init qdevice`. */
import t from 'tap';
import {
  compareConf,
  type ConfArbitrator,
  confSectionDigests,
  type CorosyncConf,
  describeConfFault,
  parseCorosyncConf,
  setConfArbitrator,
  setConfValue,
} from '@holdfast/corosync-conf';

function textWith(heuristics: string, { device = '', token = 3000 } = {}): string {
  const nodes = [1, 2].map(
    (id) => `node {\nring0_addr: 192.0.2.${id}\nnodeid: ${id}\nname: n${id}\n}\n`,
  );
  const section = heuristics === '' ? '' : `heuristics {\n${heuristics}\n}\n`;
  return `totem {\nversion: 2\ncluster_name: ha\ntoken: ${token}\n}\nnodelist {\n${nodes.join('')}}\nquorum {\nprovider: corosync_votequorum\ndevice {\nmodel: net\nvotes: 1\n${device}\nnet {\nhost: q\n}\n${section}}\n}\n`;
}

function read(text: string): CorosyncConf {
  const parsed = parseCorosyncConf(text, 'c');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.fault));
  return parsed.value;
}

function saidOf(text: string, kind: 'refusals' | 'warnings'): string {
  const faults = read(text)[kind].filter(({ key }) => key.startsWith('quorum'));
  return faults.map(describeConfFault).join('\n');
}

void t.test('a command is split at spaces, except when escaped or in double quotes', (t) => {
  const rows = [
    ['/bin/ping -q  -c 1 "www.example.org"', ['/bin/ping', '-q', '-c', '1', 'www.example.org']],
    ['/bin/sh -c "test -e /a > /dev/null; x"', ['/bin/sh', '-c', 'test -e /a > /dev/null; x']],
    ['/opt/my\\ check a"b c"d ""', ['/opt/my check', 'ab cd', '']],
    ['/bin/x "\\"\\\\\\n" fe80::1', ['/bin/x', '"\\\\n', 'fe80::1']],
  ] as const;
  for (const [command, words] of rows) {
    const text = textWith(`mode: on\nexec_a: ${command}`);
    t.same(read(text).quorum.device?.heuristics?.commands[0]?.words, words, command);
    t.equal(saidOf(text, 'warnings'), '');
  }
  t.end();
});

void t.test('invalid settings are rejected, and ineffective ones cause a warning', (t) => {
  const many = Array.from({ length: 33 }, (_, index) => `exec_${index}: /bin/true`).join('\n');
  const rows = [
    [
      'mode: on\nexec_a: ping x',
      'refusals',
      /exec_a "ping x" does not start with the absolute path/,
    ],
    ['mode: on\nexec_a:', 'refusals', /does not start with the absolute path/],
    ['mode: on\nexec_a: /bin/x "y', 'refusals', /an unclosed quote/],
    ['mode: yes\nexec_a: /bin/x', 'refusals', /not a valid value \(off, on, sync\)/],
    ['mode: on\nping: /bin/x', 'refusals', /name each command exec_NAME/],
    ['mode: on\nexec_a: /bin/x\ninterval: 5', 'refusals', /from 1000 to 3600000/],
    [`mode: on\n${many}`, 'refusals', /has 33 commands, but at most 32 are allowed/],
    ['exec_a: /bin/x', 'warnings', /has no mode and is disabled/],
    ['mode: sync', 'warnings', /has no command and is disabled/],
    ["mode: on\nexec_a: /bin/sh -c 'a b'", 'warnings', /without a shell, so ' is passed literally/],
    [
      'mode: on\nexec_a: /bin/x >/dev/null',
      'warnings',
      /without a shell, so > is passed literally/,
    ],
  ] as const;
  for (const [section, kind, words] of rows) t.match(saidOf(textWith(section), kind), words);
  t.equal(saidOf(textWith('mode: off\nexec_a: ping'), 'warnings'), '');
  t.end();
});

void t.test(
  'sync_timeout must cover the token and heuristics, and the suggested value is accepted',
  (t) => {
    const on = 'mode: on\nexec_a: /bin/x';
    const rows = [
      ['', 30_000, 31_000],
      [on, 20_000, 42_000],
      [`${on}\nsync_timeout: 28000`, 3000, 32_000],
    ] as const;
    for (const [section, token, least] of rows) {
      const said = (ms: number): string =>
        saidOf(textWith(section, { token, device: `sync_timeout: ${ms}` }), 'refusals');
      t.match(said(least - 1), new RegExp(`sync_timeout.*totem.token.*use ${least} or more`));
      t.equal(said(least), '');
    }
    t.end();
  },
);

void t.test('heuristics are reloadable and may differ between nodes', (t) => {
  const [before, after] = [read(textWith('')), read(textWith('mode: sync\nexec_a: /bin/x'))];
  const to = 'sync, sync_timeout 15000, exec_a /bin/x';
  t.same(compareConf(before, after), [
    { key: 'quorum.device.heuristics', from: '', to, group: 'votes' },
  ]);
  t.same(confSectionDigests(after), confSectionDigests(before));
  t.end();
});

void t.test("heuristics are written in crmsh's format and replace the previous ones", (t) => {
  const edit = (text: string, more: Partial<ConfArbitrator>): unknown => {
    const unset = { port: undefined, algorithm: undefined, tls: undefined, tieBreaker: undefined };
    const edited = setConfArbitrator(text, { host: 'q', ...unset, ...more });
    if (!edited.ok) return edited.fault;
    const { mode, commands = [] } = read(edited.value).quorum.device?.heuristics ?? {};
    return [mode, ...commands.map(({ name, text: command }) => `${name}: ${command}`)];
  };
  const old = textWith('mode: on\nexec_old: /bin/old');
  t.same(edit(old, { heuristics: '/usr/bin/ping -c 1 a; /bin/sh -c "a; b";' }), [
    'sync',
    'exec_ping0: /usr/bin/ping -c 1 a',
    'exec_sh1: /bin/sh -c "a; b"',
  ]);
  t.same(edit(old, {}), ['on', 'exec_old: /bin/old']);
  t.same(edit(old, { heuristicsMode: 'sync' }), ['sync', 'exec_old: /bin/old']);
  t.same(edit(old, { heuristicsMode: 'off' }), [undefined]);
  t.match(edit(textWith(''), { heuristicsMode: 'on' }), /requires a command: --qdevice-heuristics/);
  for (const heuristics of ['ping a', '', ';'])
    t.match(edit(old, { heuristics }), /does not start with the absolute path/);
  t.ok(setConfValue(old, 'quorum.device.heuristics.exec_new', '/bin/x', undefined).ok);
  t.match(setConfValue(old, 'quorum.device.heuristics.new', '/bin/x', undefined), {
    fault: /valid names: mode, .*exec_NAME/,
  });
  t.end();
});
