import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { unitsAtBoot } from '#src/systemd/boot-units.js';

void t.test('a unit starts at boot if a target wants it', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-boot-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  for (const target of ['multi-user.target.wants', 'graphical.target.wants', 'web.service.d'])
    mkdirSync(join(directory, target));
  const enable = (target: string, unit: string): void => {
    symlinkSync(`/lib/systemd/system/${unit}`, join(directory, target, unit));
  };
  enable('multi-user.target.wants', 'web.service');
  enable('graphical.target.wants', 'web.service');
  enable('web.service.d', 'other.service');
  t.same(unitsAtBoot(directory), ['web.service']);
  t.same(unitsAtBoot(join(directory, 'nowhere')), []);
  t.end();
});
