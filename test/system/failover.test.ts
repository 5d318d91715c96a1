/** End-to-end failover test with two real daemons on loopback addresses, a fence agent and a service. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { crm } from '@holdfast/crm/test/support/crm.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';

/** Long enough that a node on an overloaded host is not considered lost. */
const TOKEN_MS = 4000;

/** A fence agent for daemons: it kills the target's process and reports "off" once the process has exited. */
const fenceAgent = (directory: string): string => `#!/bin/sh
while IFS='=' read -r name value; do
  case "$name" in action) action=$value ;; nodename) target=$value ;; esac
done
case "$action" in
  metadata) echo '<resource-agent name="fence_signal" shortdesc="Kills a daemon"><parameters/><actions>
    <action name="on"/><action name="off"/><action name="status"/><action name="monitor"/>
    </actions></resource-agent>' ;;
  off) kill -KILL "$(cat "${directory}/$target.pid")"; echo "off $target" >>"${directory}/journal" ;;
  status) [ -e "/proc/$(cat "${directory}/$target.pid")" ] || exit 2 ;;
esac
`;

const resourceAgent = (directory: string, node: string): string => `#!/bin/sh
case "$1" in
  meta-data) echo '<resource-agent name="shop"><parameters/><actions/></resource-agent>' ;;
  start) : >"${directory}/${node}.running"; echo "start ${node}" >>"${directory}/journal" ;;
  stop) rm -f "${directory}/${node}.running"; echo "stop ${node}" >>"${directory}/journal" ;;
  monitor) [ -e "${directory}/${node}.running" ] || exit 7 ;;
esac
`;

const CONFIGURATION = `
primitive power stonith:fence_signal params pcmk_host_list="haone hatwo"
primitive shop ocf:test:shop op monitor interval=10s
location prefer-hatwo shop 100: hatwo
commit
`;

void t.test(
  'a node that hangs is fenced before its service starts on the other node',
  async (t) => {
    const cluster = clusterFor(t);
    for (const node of cluster.nodes) {
      node.write('usr/sbin/fence_signal', fenceAgent(cluster.directory), 0o755);
      node.write(
        'usr/lib/ocf/resource.d/test/shop',
        resourceAgent(cluster.directory, node.name),
        0o755,
      );
    }
    await cluster.start({ tokenMs: TOKEN_MS });
    for (const { name, daemon } of cluster.nodes)
      writeFileSync(join(cluster.directory, `${name}.pid`), String(daemon.pid));
    const client = await cluster.node('haone').client();

    const socket = { path: cluster.node('haone').socket };
    const waitForService = (node: string): Promise<string> =>
      eventuallyValue(
        `shop runs on ${node}`,
        async () => (await crm(socket, ['status'])).out,
        (status) => new RegExp(`shop\\s.*Started ${node}`).test(status),
        { describe: () => cluster.node('haone').log() },
      );
    const configured = await crm(socket, ['configure'], CONFIGURATION);
    t.equal(configured.code, 0, `the configuration is committed ${configured.err}`);
    t.match(await waitForService('hatwo'), 'Online: [ haone hatwo ]');

    cluster.node('hatwo').daemon.kill('SIGSTOP');
    t.match(await waitForService('haone'), 'OFFLINE: [ hatwo ]');
    t.equal(
      cluster.node('hatwo').daemon.signalCode,
      'SIGKILL',
      'the fence agent has killed the node',
    );
    const journal = readFileSync(join(cluster.directory, 'journal'), 'utf8');
    t.same(journal.trimEnd().split('\n'), ['start hatwo', 'off hatwo', 'start haone']);
    t.match(await client.call('fence.history', {}), {
      value: { entries: [{ target: 'hatwo', state: 'done' }] },
    });
  },
);
