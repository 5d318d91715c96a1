/** Compares the current programs with the recordings of the latest release. */
import t from 'tap';
import { LATEST_RELEASE } from './build-release.ts';
import { testRecordings } from './cases/recordings.ts';
import { testSetups } from './cases/setups.ts';

void t.test(`the recordings of ${LATEST_RELEASE.version}`, (t) =>
  testRecordings(t, LATEST_RELEASE.version),
);

void t.test(`the setups of ${LATEST_RELEASE.version}`, (t) =>
  testSetups(t, LATEST_RELEASE.version),
);
