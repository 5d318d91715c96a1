/**
 * Builds every release, and the Debian packages that tests install, into their caches. Run it before tests that cannot
 * reach an npm registry: `node test/dist-test/compatibility/build-releases-main.js`.
 */
import { missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import {
  builtRelease,
  missingRelease,
  PACKAGED_RELEASES,
  releasedPackage,
  RELEASES,
} from './build-release.ts';

for (const release of RELEASES) {
  const outcome = missingRelease(release) || (await builtRelease(release));
  process.stdout.write(`${release.version}: ${outcome}\n`);
}
for (const release of Object.values(PACKAGED_RELEASES)) {
  // The packages are installed only on these hosts.
  const needs = missingRelease(release) || missingSystemdHosts();
  const outcome = needs || (await releasedPackage(release));
  process.stdout.write(`the package of ${release.version}: ${outcome}\n`);
}
