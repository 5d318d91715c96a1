/**
 * Tests that the sbd file is parsed as a shell fragment, and that every setting in it either takes effect or is
 * reported.
 */
import { readFileSync } from 'node:fs';
import { readWatchdogSettings, type WatchdogSettings } from '@holdfast/watchdog';
import t from 'tap';

function settingsOf(text: string): WatchdogSettings {
  const read = readWatchdogSettings(text, 'f');
  if (!read.ok) throw new Error(read.fault);
  return read.value;
}

void t.test('SBD_DEVICE is parsed as the shell and systemd parse it', (t) => {
  const rows: readonly [string, readonly string[]][] = [
    ['SBD_DEVICE=/x # shared', ['/x']],
    ['SBD_DEVICE="/x"\t# it\'s "shared"', ['/x']],
    ['SBD_DEVICE=/x#1', ['/x#1']],
    ["SBD_DEVICE='/x;/y'", ['/x', '/y']],
    ['SBD_DEVICE=/x;/y;/z', ['/x', '/y', '/z']],
    ['SBD_DEVICE=/x\\;/y', ['/x', '/y']],
    ['SBD_DEVICE="/x;"', ['/x']],
    ['SBD_DEVICE="/x;\\\n/y;\n  /z"', ['/x', '/y', '/z']],
    ['SBD_DEVICE="/by-label/a\\x20b"', ['/by-label/a\\x20b']],
    ['export SBD_DEVICE=/x\r\n', ['/x']],
    ['SBD_DEVICE=/x; export SBD_DEVICE', ['/x']],
    ['SBD_STARTMODE=clean SBD_DEVICE=/x', ['/x']],
    ['SBD_DEVICE = "/x"', ['/x']],
    ['ID=/by-id\nSBD_DEVICE="$ID/a;${ID}/b"', ['/by-id/a', '/by-id/b']],
    ['SBD_DEVICE=/x\nSBD_DEVICE="$SBD_DEVICE;/y"', ['/x', '/y']],
    ['SBD_DEVICE= # none\nSBD_WATCHDOG_DEV=', []],
    ['SBD_DEVICE=/x\nSBD_OPTS="-W -P -d /y -d/x"', ['/x', '/y']],
  ];
  for (const [text, disks] of rows)
    t.match(settingsOf(text), { disks, warnings: { length: 0 } }, text);
  for (const [text, disks] of rows) t.equal(settingsOf(text).disks.length, disks.length, text);
  t.end();
});

void t.test('options take precedence over the other settings', (t) => {
  const text = 'SBD_OPTS="-S1 -w /dev/watchdog1 -1 20"\nSBD_WATCHDOG_TIMEOUT=5\nSBD_DEVICE=/x';
  t.match(settingsOf(text), {
    device: { path: '/dev/watchdog1' },
    timeoutMs: 20_000,
    startsOnlyClean: true,
  });
  t.end();
});

void t.test('a setting that has no effect is reported with its line number', (t) => {
  const rows: readonly [string, RegExp][] = [
    ['\nSBD_OPTS="-n other -vZ"', /^f:2: SBD_OPTS: .*no effect.*: -n other -v -Z$/],
    ['SBD_OPTS="-W -W"', /the watchdog is always used/],
    ['SBD_OPTS="-S 7"', /expected always or clean; the option is ignored/],
    ['SBD_OPTS=-w', /no effect.*-w/],
    ['SBD_DELAY_START=90', /^f:1: SBD_DELAY_START=90 is ignored/],
    ['SBD_PACEMAKER=no', /SBD_PACEMAKER=no is ignored/],
    ['SBD_TIMEOUT_ACTION=flush,off', /resets the machine/],
    ['SBD_MOVE_TO_ROOT_CGROUP=yes', /is ignored/],
    ['SBD_SYNC_RESOURCE_STARTUP=no', /is ignored/],
    ['SBD_STARTMODE=clean', /no effect without SBD_DEVICE/],
    ['SBD_DEVICE=/x\nSBD_DEVICE=/y', /^f:1: SBD_DEVICE=\/x is ignored because line 2 overrides it/],
  ];
  for (const [text, warning] of rows) t.match(settingsOf(text).warnings.join('\n'), warning, text);
  t.end();
});

void t.test('a file that cannot be parsed without executing it is rejected', (t) => {
  const rows: readonly [string, RegExp][] = [
    ['\nSBD_DEVICE="/x', /^f:2: SBD_DEVICE: the closing " is missing/],
    ["SBD_DEVICE='/x", /the closing ' is missing/],
    ['SBD_DEVICE=$(ls /dev/sbd*)', /not evaluated/],
    ['SBD_DEVICE="`cat disks`"', /not evaluated/],
    ['SBD_DEVICE=$DISK', /\$DISK is not set/],
    ['SBD_DEVICE="/x # shared"', /"#" is not an absolute path/],
    ['. /etc/other', /is not a setting/],
    [`A=12345678\n${'A=$A$A\n'.repeat(40)}`, /too long/],
    ['#'.repeat(70_000), /longer than 65536/],
  ];
  for (const [text, error] of rows) {
    const read = readWatchdogSettings(text, 'f');
    t.match(read.ok ? 'accepted' : read.fault, error, text.slice(0, 40));
  }
  t.end();
});

void t.test('the example in the manual is accepted', (t) => {
  const manual = readFileSync(
    new URL('../../../docs/operate/watchdog.md', import.meta.url),
    'utf8',
  );
  const settings = settingsOf(/```sh\n(SBD_[^`]*)```/.exec(manual)?.[1] ?? '');
  t.same([settings.disks, settings.warnings], [['/dev/disk/by-id/a'], []]);
  t.end();
});
