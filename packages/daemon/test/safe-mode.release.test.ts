/** Tests a real daemon with injected bugs that one resource name triggers. */
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import t from 'tap';

/** The daemon crashes when it probes `fatal`, and the scheduler throws while `unplaceable` exists. */
const BUGS = `
import { isMainThread } from 'node:worker_threads';
if (isMainThread) {
  const { NodeDriver } = await import('${import.meta.resolve('#src/node/driver.js')}');
  const { start } = NodeDriver.prototype;
  NodeDriver.prototype.start = function () {
    const { runners, scheduler } = this.parts;
    const [{ run }, { schedule }] = [runners, scheduler];
    runners.run = (call, op) => {
      if (op.resource === 'fatal') throw new Error('injected bug');
      run(call, op);
    };
    scheduler.schedule = (seq, cib) => {
      const isBroken = cib.configuration.resources.some(({ id }) => id === 'unplaceable');
      schedule(seq, isBroken ? { ...cib, configuration: { ...cib.configuration, nodes: null } } : cib);
    };
    start.call(this);
  };
}`;

void t.test('a configuration that triggers a bug can be corrected', async (t) => {
  const cluster = clusterFor(t, { names: ['haone'] });
  cluster.writeConf();
  const node = cluster.node('haone');
  const main = fileURLToPath(import.meta.resolve('#src/main.js'));
  const command = [process.execPath, '--import', node.write('bugs.mjs', BUGS), main];
  const warns = (text: string, isExpected = true): Promise<void> =>
    eventually(
      text,
      async () => (await node.status())?.warnings.join().includes(text) === isExpected,
    );
  node.start({ command });
  await waitForMembers(node, cluster.names);
  await node.crm(
    'configure',
    'property stonith-enabled=false\nprimitive unplaceable ocf:holdfast:dummy\ncommit\n',
  );
  await warns('the scheduler on haone failed');
  t.match((await node.crm('status --json')).out, /"code": ?"scheduler"/, 'failover is not ready');
  await node.crm('configure delete unplaceable');
  await warns('the scheduler on haone failed', false);

  await node.crm('--wait configure primitive shop ocf:holdfast:dummy');
  await node.crm('configure primitive fatal ocf:holdfast:dummy');
  for (const crash of [1, 2, 3]) {
    await eventually(`crash ${crash}`, () => node.daemon.exitCode === 70);
    await node.stop();
    node.start({ command });
  }
  await warns('haone is in safe mode: holdfastd crashed 3 times');
  t.match((await node.crm('status --json')).out, /"code": ?"safe-mode"/, 'failover is not ready');
  const { out } = await node.crm('status');
  t.match(out, /shop.*Unknown/, 'shop is still running');
  t.notMatch(out, /shop.*(Stopped|not running)|DOWN|Services: stopped/);
  t.match((await node.crm('status services')).out, /shop +unknown/i);
  await node.crm('configure', 'delete fatal\nprimitive web ocf:holdfast:dummy\ncommit\n');
  await eventually('web has started', () => node.log().includes('web start on haone: exit code 0'));
  await warns('safe mode', false);
});
