/** Tests parsing of the host's sbd file and the detection of incompatible timeouts. */
import { milliseconds } from '@holdfast/base';
import { type WatchdogTimes, impossibleTimes, readWatchdogSettings } from '@holdfast/watchdog';
import t from 'tap';

void t.test('invalid bytes are accepted in a comment, and refused in a value', (t) => {
  t.ok(readWatchdogSettings('# f\ufffdr\nSBD_WATCHDOG_TIMEOUT=15 # \ufffd\n', 'f').ok);
  t.match(readWatchdogSettings('\nSBD_DEVICE=/dev/\ufffd\n', 'f'), {
    fault: /^f:2: SBD_DEVICE: the value contains bytes that are not valid UTF-8; retype/,
  });
  t.match(readWatchdogSettings('S\0B\0D\0', 'f'), { fault: /UTF-16 without a byte order mark/ });
  t.match(readWatchdogSettings('# a\r\n\r\nSBD_\0DEVICE=\r\n', 'f'), {
    fault: /^f:3: .* NUL bytes/,
  });
  t.end();
});

void t.test('a standard sbd configuration file is parsed', (t) => {
  const text = `# comment
SBD_DEVICE="/dev/disk/by-id/a;/dev/disk/by-id/b; /dev/disk/by-id/c"
SBD_PACEMAKER=yes
SBD_STARTMODE=clean
SBD_DELAY_START=no
SBD_WATCHDOG_DEV=/dev/watchdog1
SBD_WATCHDOG_TIMEOUT=15
SBD_TIMEOUT_ACTION=flush,reboot
SBD_MOVE_TO_ROOT_CGROUP=auto
SBD_SYNC_RESOURCE_STARTUP=yes
SBD_OPTS=
`;
  t.same(readWatchdogSettings(text, 'f'), {
    ok: true,
    value: {
      device: { kind: 'device', path: '/dev/watchdog1' },
      timeoutMs: 15_000,
      disks: ['/dev/disk/by-id/a', '/dev/disk/by-id/b', '/dev/disk/by-id/c'],
      startsOnlyClean: true,
      warnings: [],
    },
  });
  t.match(readWatchdogSettings('', 'f'), {
    value: { device: { path: '/dev/watchdog' }, timeoutMs: 5000 },
  });
  t.end();
});

void t.test('an invalid setting is rejected with its line, its value and a fix', (t) => {
  const rows: readonly [string, RegExp][] = [
    ['\nSBD_DEVICE=/a;/b;/c;/d', /^f:2: SBD_DEVICE=\/a;\/b;\/c;\/d: expected one, two or three/],
    ['SBD_DEVICE=/dev/a;/dev/a;/dev/b', /three different disks/],
    ['SBD_WATCHDOG_DEV=watchdog', /expected a watchdog path/],
    ['SBD_STARTMODE=never', /expected always or clean/],
    ['SBD_WATCHDOG_TIMEOUT=5s', /expected a whole number of seconds from 2 to 600/],
    ['SBD_DEVISE=/dev/a', /did you mean SBD_DEVICE\?/],
    ['hello', /"hello" is not a setting; expected KEY=value/],
  ];
  for (const [text, words] of rows) {
    const read = readWatchdogSettings(text, 'f');
    t.match(read.ok ? 'taken' : read.fault, words, text);
  }
  t.end();
});

void t.test('timeouts that could declare a live node dead are rejected with both values', (t) => {
  const s = (seconds: number): WatchdogTimes['watchdogMs'] => milliseconds(seconds * 1000);
  const rows: readonly [WatchdogTimes, RegExp | undefined][] = [
    [{ watchdogMs: s(5), msgwaitMs: s(10) }, undefined],
    [
      { watchdogMs: s(5), msgwaitMs: s(9) },
      /^msgwait is 9s .*timeout is 5s.*msgwait to at least 10s$/,
    ],
    [{ watchdogMs: s(10), msgwaitMs: s(5) }, /at least 20s/],
    [{ msgwaitMs: s(10), fenceTimeoutMs: s(13) }, undefined],
    [{ msgwaitMs: s(10), fenceTimeoutMs: s(12) }, /stonith-timeout is 12s .*10s.*more than 12s/],
    [{ watchdogMs: s(5), watchdogWaitMs: s(10) }, undefined],
    [{ watchdogMs: s(5), watchdogWaitMs: s(5) }, /stonith-watchdog-timeout is 5s .*at least 10s/],
    [{ watchdogMs: s(5) }, undefined],
  ];
  for (const [times, words] of rows) {
    const said = impossibleTimes(times);
    if (words === undefined) t.same(said, [], JSON.stringify(times));
    else t.match(said.join(), words);
  }
  t.end();
});

void t.test(
  'stonith-watchdog-timeout must also cover the token and quorum device timeouts',
  (t) => {
    const rows = [
      [3000, 2500, 10_000, /the watchdog timeout is 5s: .* at least 10s$/],
      [
        3000,
        10_000,
        15_000,
        /quorum.device.timeout is 10s: .* least 15s .*timeout to at most 9999$/,
      ],
      [20_000, 10_000, 25_000, /totem.token is 20s: .* least 25s .*totem.token to at most 19999$/],
    ] as const;
    for (const [token, device, least, words] of rows) {
      const said = (waitMs: number): readonly string[] =>
        impossibleTimes({
          watchdogMs: milliseconds(5000),
          tokenMs: milliseconds(token),
          deviceTimeoutMs: milliseconds(device),
          watchdogWaitMs: milliseconds(waitMs),
        });
      t.match(said(least - 1).join(), words);
      t.same(said(least), []);
    }
    t.end();
  },
);
