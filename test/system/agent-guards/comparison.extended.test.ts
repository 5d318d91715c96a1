/** Runs every scenario through Debian's agent, release 0.2.0 and the current agent, and prints the table. */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { builtRelease, missingRelease, RELEASES } from '../../compatibility/build-release.ts';
import { CHECKOUT, holdfastAgent, listScenarios, runScenario } from './scenarios.ts';

const DEBIAN = {
  service: '/usr/lib/ocf/resource.d/heartbeat/anything',
  filesystem: '/usr/lib/ocf/resource.d/heartbeat/Filesystem',
};

/** These show that a scenario is fair to each agent. */
const BASELINES = ['plain_program', 'plain_device'];

for (const release of RELEASES.filter(({ version }) => version === '0.2.0')) {
  const skip =
    missing({ root: true, loopDevices: true, packages: ['resource-agents'] }) ||
    missingRelease(release);
  for (const agent of ['service', 'filesystem'] as const) {
    void t.test(`${agent} handles every scenario`, { skip, timeout: 900_000 }, async (t) => {
      const others = [DEBIAN[agent], holdfastAgent(await builtRelease(release), agent)];
      t.comment('scenario: Debian, 0.2.0, current');
      for (const scenario of listScenarios(agent)) {
        const results: boolean[] = [];
        for (const other of others)
          results.push((await runScenario(agent, other, scenario)).isHandled);
        const { isHandled, log } = await runScenario(
          agent,
          holdfastAgent(CHECKOUT, agent),
          scenario,
        );
        t.ok(
          isHandled,
          `${scenario}: ${[...results, isHandled].map((each) => (each ? 'yes' : 'no')).join(', ')}`,
          { log },
        );
        if (BASELINES.includes(scenario)) t.same(results, [true, true]);
      }
    });
  }
}
