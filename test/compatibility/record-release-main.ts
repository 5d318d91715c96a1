/**
 * Records the names, state directories, metrics and health checks of the latest release:
 * `node test/dist-test/compatibility/record-release-main.js`. Existing state directories are kept.
 */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { wallClockNow } from '@holdfast/base';
import t from 'tap';
import { builtRelease, LATEST_RELEASE } from './build-release.ts';
import { publicNames } from './interfaces.ts';
import { readMonitoring } from './monitoring.ts';
import { recordState } from './record-state.ts';
import { writeRecording } from './recordings.ts';
import { blockFailover } from './release-pair.ts';
import { openRecordedState, readRestoredState, recordedStateOf } from './stored-state.ts';

/** The time for the members to exchange their reports. */
const SETTLE_MS = 10_000;
const OPTIONS = { timeout: 900_000, bail: true };

t.setTimeout(0);
const { version } = LATEST_RELEASE;
const release = await builtRelease(LATEST_RELEASE);
writeRecording(`names-${version}.json`, await publicNames(release));
if (!existsSync(recordedStateOf(version)))
  await t.test('the release writes its state', OPTIONS, (t) =>
    recordState(t, release, recordedStateOf(version)),
  );
await t.test('the release reads its state', OPTIONS, async (t) => {
  const openedAtMs = wallClockNow();
  const pair = await openRecordedState(t, release, version);
  await sleep(SETTLE_MS);
  writeRecording(`state-${version}.json`, await readRestoredState(pair, version, openedAtMs));
  await blockFailover(t, pair);
  writeRecording(`monitoring-${version}.json`, await readMonitoring(pair));
});
