/** Tests that every release has its own ring protocol, and supports that of the previous release. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { PREVIOUS_PROTOCOL, PREVIOUS_RELEASE } from '@holdfast/controller';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { RING_PROTOCOL_VERSIONS } from '@holdfast/totem';
import t from 'tap';
import { LATEST_RELEASE } from './build-release.ts';

const seriesOf = (version: string): string => version.split('.', 2).join('.');

void t.test('the ring protocol has been raised since the previous release', (t) => {
  const changelog = readFileSync(join(CHECKOUT, 'CHANGELOG.md'), 'utf8');
  const released = [...changelog.matchAll(/^## \[?(\d+\.\d+)\.\d+/gm)].map(([, series]) => series);
  const series = [...new Set([seriesOf(installedVersion()), ...released])];
  // 0.6.0 has protocol 10, and each later release the next one.
  const newest = 10 + series.indexOf('0.6');
  t.same(RING_PROTOCOL_VERSIONS, { oldest: newest - 1, newest });
  t.ok(newest <= 17, 'the version fits into a join');
  t.same([seriesOf(PREVIOUS_RELEASE), PREVIOUS_PROTOCOL], [series[1], newest - 1]);
  t.equal(seriesOf(LATEST_RELEASE.version), series[1], 'the release check builds that release');
  t.end();
});
