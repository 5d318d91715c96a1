import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { watchdogRisk } from '#src/device-timeout.js';

void t.test('softdog and nowayout are recognized without opening the device', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-sysfs-'));
  const device = join(directory, 'watchdog0');
  mkdirSync(device);
  const riskWith = (entry: string, value: string): string | undefined => {
    writeFileSync(join(device, entry), `${value}\n`);
    return watchdogRisk(device, directory);
  };
  t.equal(riskWith('identity', 'iTCO_wdt'), undefined);
  t.match(riskWith('identity', 'Software Watchdog'), 'hung kernel');
  t.match(riskWith('nowayout', '1'), 'cannot be disarmed');
  rmSync(directory, { recursive: true });
  t.end();
});
