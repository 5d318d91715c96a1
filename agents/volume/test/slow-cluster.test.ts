/** A cluster that responds late must not make the monitor of a working volume time out. */
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { CommandPair, testEachVersion } from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';

const TIMEOUT_MS = 20_000;
const RESPONSE_MS = 60_000;

function withSlowCluster(host: AgentTestHost): AgentTestHost {
  return {
    ...host,
    run: async (command, { timeoutMs = RESPONSE_MS } = {}) => {
      if (!/^(cibadmin|crm_|attrd_)/.test(command[0] ?? '')) return host.run(command);
      await host.sleep(timeoutMs);
      return { code: undefined, stdout: '', stderr: '', failure: 'no response' };
    },
  };
}

testEachVersion("the monitor reports DRBD's role in time", async (t, version) => {
  for (const isPeerLost of [false, true]) {
    const drbd = new CommandPair({ version }).start();
    const host = createAgentTestHost({ run: (command) => drbd.run('haone', command) });
    drbd.handlerExit = 1;
    if (isPeerLost) drbd.cutLink();
    const parameters = {
      drbd_resource: 'r0',
      allow_migration: 'true',
      CRM_meta_on_node: 'haone',
      CRM_meta_interval: '10000',
      CRM_meta_timeout: String(TIMEOUT_MS),
    };
    const asked = { task: 'monitor', resource: 'disk', parameters };
    t.match(await agent.perform(asked, withSlowCluster(host)), { code: 8 });
    t.ok(host.monotonicNow() < TIMEOUT_MS, `it has taken ${host.monotonicNow()} ms`);
    t.equal(drbd.status('haone')?.isSuspended, isPeerLost, 'I/O is not resumed without proof');
  }
});
