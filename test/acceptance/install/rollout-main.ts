/** Entry point of `npm run accept -- rollout`. Builds a site with Ansible, and then moves, renumbers and patches it. */
import { strict as assert } from 'node:assert';
import { resolve } from 'node:path';
import { monotonicNow } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import { builtPackages, withHosts } from '@holdfast/harness/systemd-hosts.js';
import { print } from './hosts.ts';
import { prepareSite } from './rollout-site.ts';
import { ROLLOUT_STAGES } from './rollout-stages.ts';

const USAGE = `npm run accept -- rollout [--packages DIR]

  --packages DIR  install the .deb files in DIR instead of building them

Needs root, npm run setup:peers -- --nightly, and ansible-playbook in PATH.
`;

await runTool(USAGE, { '--packages': 'text' }, async (options) => {
  const packages = resolve(options.text('--packages') ?? (await builtPackages()));
  await withHosts({ count: 3, isInstalled: false, packages }, async (hosts) => {
    await prepareSite(hosts, packages);
    for (const { name, run, powerCuts = 0 } of ROLLOUT_STAGES) {
      const [startMs, earlier] = [monotonicNow(), await hosts.fencings()];
      await run(hosts);
      const cuts = (await hosts.fencings()).slice(earlier.length);
      assert.equal(cuts.length, powerCuts, `${name}: power cuts: ${JSON.stringify(cuts)}`);
      print(`passed: ${name} (${Math.round((monotonicNow() - startMs) / 1000)} s)\n`);
    }
  });
  print('No acknowledged write was lost, and only the rehearsal cut any power.');
  return true;
});
