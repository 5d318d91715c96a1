/** Entry point of `npm run accept -- install`. Follows the tutorial and the README, each on two fresh hosts. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runTool } from '@holdfast/harness/command.js';
import { runBuildProgram } from '../packages/npm-project.ts';
import { DEBIAN_CACHE, print, withFreshHosts } from './hosts.ts';
import { followReadme } from './readme.ts';
import { followTutorial } from './tutorial.ts';

const USAGE = `npm run accept -- install [--packages DIR]

  --packages DIR  install the .deb files in DIR instead of building them

Needs root and the Debian packages debootstrap, util-linux and iproute2. The first run also needs a Debian mirror.
`;

async function acceptInstallation(given: string | undefined): Promise<boolean> {
  mkdirSync(DEBIAN_CACHE, { recursive: true });
  const built = mkdtempSync(join(DEBIAN_CACHE, 'packages.'));
  const packages = given ?? built;
  let isInTime = false;
  try {
    if (given === undefined) {
      print('building the packages …');
      runBuildProgram('package-deb.mjs', ['--to', built]);
    }
    await withFreshHosts(packages, followTutorial);
    await withFreshHosts(packages, async (hosts) => {
      isInTime = await followReadme(hosts);
    });
  } finally {
    rmSync(built, { recursive: true, force: true });
  }
  return isInTime;
}

await runTool(USAGE, { '--packages': 'text' }, (options) =>
  acceptInstallation(options.text('--packages')),
);
