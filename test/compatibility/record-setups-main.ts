/**
 * Records the files that the latest release's recipes, deployments and agents keep, and its layout on volumes:
 * `node test/dist-test/compatibility/record-setups-main.js`.
 */
import t from 'tap';
import { builtRelease, LATEST_RELEASE } from './build-release.ts';
import { writeRecording } from './recordings.ts';
import { temporaryRoot } from './setups/host-files.ts';
import { readSetups } from './setups/read.ts';
import { compileFacts, writeSetups } from './setups/write.ts';

const { version } = LATEST_RELEASE;
const release = await builtRelease(LATEST_RELEASE);
await compileFacts(release);
await t.test('the release writes and reads its files', async (t) => {
  const files = await writeSetups(t, release);
  writeRecording(`files-${version}.json`, files);
  writeRecording(`setups-${version}.json`, await readSetups(release, temporaryRoot(t, files)));
});
