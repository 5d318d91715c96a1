/** Compares the current programs with the recordings of the latest release. */
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import { LATEST_RELEASE } from './build-release.ts';
import { testRecordings } from './cases/recordings.ts';
import { testSetupFiles, testSetups } from './cases/setups.ts';
import { temporaryRoot } from './setups/host-files.ts';
import { readSetups } from './setups/read.ts';
import { writeSetups } from './setups/write.ts';

void t.test(`the recordings of ${LATEST_RELEASE.version}`, (t) =>
  testRecordings(t, LATEST_RELEASE.version),
);

void t.test(`the setups of ${LATEST_RELEASE.version}`, (t) =>
  testSetups(t, LATEST_RELEASE.version),
);

void t.test('the setups of the next release can be recorded', async (t) => {
  const files = await writeSetups(t, CHECKOUT);
  const names = await readSetups(CHECKOUT, temporaryRoot(t, files));
  t.match(JSON.stringify(names['interrupted deployment']), 'no start');
  await testSetupFiles(t, files, names);
});
