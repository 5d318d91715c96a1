/**
 * Builds the previous release and its Debian package into their caches, and any other release that is named. Run it
 * before tests that cannot reach an npm registry: `node test/dist-test/compatibility/build-releases-main.js [VERSION]...`.
 */
import { missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import {
  builtRelease,
  LATEST_RELEASE,
  missingRelease,
  releasedPackage,
  RELEASES,
} from './build-release.ts';

for (const version of new Set([LATEST_RELEASE.version, ...process.argv.slice(2)])) {
  const release = RELEASES.find((each) => each.version === version);
  if (release === undefined) throw new Error(`${version} is not a release`);
  process.stdout.write(`${version}: ${missingRelease(release) || (await builtRelease(release))}\n`);
}
// The package is installed only on these hosts.
const needs = missingRelease(LATEST_RELEASE) || missingSystemdHosts();
process.stdout.write(`its package: ${needs || (await releasedPackage(LATEST_RELEASE))}\n`);
