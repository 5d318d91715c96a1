import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import t from 'tap';
import { setWatchdogTimeout } from '#src/device-timeout.js';

/** A fake `wdctl` that prints the output of util-linux 2.38, in English or German depending on the locale. */
const WDCTL = `#!/bin/sh
[ "$1" != --settimeout ] || exit 0
[ -z "$WDCTL_SILENT" ] || exit 0
if [ "$LC_ALL" = C ]; then
  echo 'Device:        /dev/watchdog0'
  echo 'Identity:      Software Watchdog [version 0]'
  echo "Timeout:       $WDCTL_TIMEOUT seconds"
else
  echo 'Gerät:         /dev/watchdog0'
  echo 'Identität:     Software Watchdog [version 0]'
  echo "Zeitüberschreitung: $WDCTL_TIMEOUT Sekunden"
fi
echo 'MAGICCLOSE     Supports magic close char       0           0'
`;

const directory = mkdtempSync(join(tmpdir(), 'holdfast-wdctl-'));
const device = join(directory, 'watchdog0');
writeFileSync(device, '');
writeFileSync(join(directory, 'wdctl'), WDCTL);
chmodSync(join(directory, 'wdctl'), 0o755);
mkdirSync(join(directory, 'class/watchdog0'), { recursive: true });
process.env['PATH'] = `${directory}:${process.env['PATH'] ?? ''}`;
process.env['LC_ALL'] = 'de_DE.UTF-8';
t.teardown(() => {
  rmSync(directory, { recursive: true, force: true });
});

const wanted = milliseconds(5000);

void t.test('wdctl output is parsed on a host with a German locale', (t) => {
  process.env['WDCTL_TIMEOUT'] = '60';
  const late = setWatchdogTimeout(device, wanted, join(directory, 'none'));
  t.match(late, { ok: false, fault: /has a timeout of 60 s instead of 5s/ });
  process.env['WDCTL_TIMEOUT'] = '5';
  const right = setWatchdogTimeout(device, wanted, join(directory, 'none'));
  t.match(right, { ok: true, value: { identity: 'Software Watchdog', warnings: [] } });
  t.end();
});

void t.test('the values reported by the kernel take precedence over wdctl', (t) => {
  process.env['WDCTL_TIMEOUT'] = '5';
  writeFileSync(join(directory, 'class/watchdog0/timeout'), '60\n');
  writeFileSync(join(directory, 'class/watchdog0/nowayout'), '1\n');
  const late = setWatchdogTimeout(device, wanted, join(directory, 'class'));
  t.match(late, { ok: false, fault: /has a timeout of 60 s/ });
  writeFileSync(join(directory, 'class/watchdog0/timeout'), '5\n');
  const right = setWatchdogTimeout(device, wanted, join(directory, 'class'));
  t.match(right, { ok: true, value: { warnings: [/nowayout/] } });
  t.end();
});

void t.test('a device that does not report its timeout is refused', (t) => {
  process.env['WDCTL_SILENT'] = '1';
  const silent = setWatchdogTimeout(device, wanted, join(directory, 'none'));
  t.match(silent, { ok: false, fault: /does not report its timeout/ });
  delete process.env['WDCTL_SILENT'];
  t.end();
});
