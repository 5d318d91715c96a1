import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { unitsAtBoot } from '#src/systemd/boot-units.js';

void t.test('a unit starts at boot if a target wants it', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-boot-'));
  t.teardown(() => {
    rmSync(folder, { recursive: true });
  });
  for (const target of ['multi-user.target.wants', 'graphical.target.wants', 'web.service.d'])
    mkdirSync(join(folder, target));
  const enable = (target: string, unit: string): void => {
    symlinkSync(`/lib/systemd/system/${unit}`, join(folder, target, unit));
  };
  enable('multi-user.target.wants', 'web.service');
  enable('graphical.target.wants', 'web.service');
  enable('web.service.d', 'other.service');
  t.same(unitsAtBoot(folder), ['web.service']);
  t.same(unitsAtBoot(join(folder, 'nowhere')), []);
  t.end();
});
