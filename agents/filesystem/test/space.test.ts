/** Tests the warning about a filesystem that is filling up. */
import { agent } from '@holdfast/filesystem';
import t from 'tap';
import { fakeMounts } from './fake-mounts.js';

const parameters = { device: '/dev/drbd0', directory: '/srv/data', CRM_meta_interval: '10000' };

const ROWS: readonly [why: string, stat: (day: number) => string, warning: RegExp][] = [
  ['steady growth', (day) => `${800 - 10 * day} 1000 0 0`, /full in about 70 days/],
  ['slow growth', (day) => `${800 - day} 1000 0 0`, /^$/],
  ['one import', (day) => `${day < 8 ? 900 : 100} 1000 0 0`, /^$/],
  ['little space', () => '49 1000 0 0', /5% of its space/],
  ['few inodes', () => '900 1000 4 100', /5% of its inodes/],
];

for (const [why, stat, warning] of ROWS)
  void t.test(why, async (t) => {
    const fake = fakeMounts();
    fake.mount('/dev/drbd0', '/srv/data', 'rw', 'ext4');
    const monitor = () =>
      agent.perform({ task: 'monitor', resource: 'data', parameters }, fake.host);
    for (let day = 0; day <= 10; day += 1) {
      fake.answers.set('stat', { stdout: `4096 ${stat(day)}\n` });
      await fake.host.sleep(86_400_000);
      await monitor();
    }
    const { code, warnings = [] } = await monitor();
    t.equal(code, 0);
    t.match(warnings.map(({ message }) => message).join(), warning);
  });
