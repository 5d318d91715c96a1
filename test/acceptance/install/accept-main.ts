/** Entry point of `npm run accept -- install`. Follows the tutorial and the README, each on two fresh hosts. */
import { runTool } from '@holdfast/harness/command.js';
import { type SystemdHosts, withHosts } from '@holdfast/harness/systemd-hosts.js';
import { followReadme } from './readme.ts';
import { followTutorial } from './tutorial.ts';

const USAGE = `npm run accept -- install [--packages DIR]

  --packages DIR  install the .deb files in DIR instead of building them

Needs root and npm run setup:peers.
`;

async function acceptInstallation(packages: string | undefined): Promise<boolean> {
  const onFreshHosts = (act: (hosts: SystemdHosts) => Promise<void>): Promise<void> =>
    withHosts({ isInstalled: false, packages }, async (hosts) => {
      await hosts.each((host) => host.install('/srv/holdfast/*.deb'));
      await act(hosts);
    });
  await onFreshHosts(followTutorial);
  await onFreshHosts(followReadme);
  return true;
}

await runTool(USAGE, { '--packages': 'text' }, (options) =>
  acceptInstallation(options.text('--packages')),
);
