/** End-to-end failover test with two real daemons on loopback addresses, a fence agent and a service. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { crm } from '@holdfast/crm/test/support/crm.js';
import {
  clientOf,
  conf,
  endDaemon,
  logOf,
  newPlace,
  type Place,
  removePlace,
  rootOf,
  startDaemon,
  waitForMembers,
  writeConf,
} from '@holdfast/daemon/test/support/daemons.js';
import t from 'tap';

const NODES = ['haone', 'hatwo'] as const;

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

function installNode(place: Place, node: string): void {
  writeConf(place, node, conf(place).replace('token: 1000', `token: ${TOKEN_MS}`));
  const agents = {
    'usr/sbin/fence_signal': fenceAgent(place.folder),
    'usr/lib/ocf/resource.d/test/shop': resourceAgent(place.folder, node),
  };
  for (const [name, script] of Object.entries(agents)) {
    const path = join(rootOf(place, node), name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, script, { mode: 0o755 });
  }
}

void t.test(
  'a node that hangs is fenced before its service starts on the other node',
  async (t) => {
    const place = newPlace();
    const daemons = NODES.map((node) => {
      installNode(place, node);
      const daemon = startDaemon(place, node);
      writeFileSync(join(place.folder, `${node}.pid`), String(daemon.pid));
      return daemon;
    });
    t.teardown(async () => {
      await Promise.all(daemons.map((daemon) => endDaemon(daemon, 'SIGKILL')));
      removePlace(place);
    });
    const client = await clientOf(place, 'haone');
    t.teardown(() => {
      client.close();
    });
    await waitForMembers(client, NODES);

    const socket = { path: join(rootOf(place, 'haone'), 'run/holdfast/holdfast.sock') };
    const waitForService = (node: string): Promise<string> =>
      eventuallyValue(
        `shop runs on ${node}`,
        async () => (await crm(socket, ['status'])).out,
        (status) => new RegExp(`shop\\s.*Started ${node}`).test(status),
        { describe: () => logOf(place, 'haone') },
      );
    const configured = await crm(socket, ['configure'], CONFIGURATION);
    t.equal(configured.code, 0, `the configuration is committed ${configured.err}`);
    t.match(await waitForService('hatwo'), 'Online: [ haone hatwo ]');

    daemons[1]?.kill('SIGSTOP');
    t.match(await waitForService('haone'), 'OFFLINE: [ hatwo ]');
    t.equal(daemons[1]?.signalCode, 'SIGKILL', 'the fence agent has killed the node');
    const journal = readFileSync(join(place.folder, 'journal'), 'utf8');
    t.same(journal.trimEnd().split('\n'), ['start hatwo', 'off hatwo', 'start haone']);
    t.match(await client.call('fence.history', {}), {
      value: { entries: [{ target: 'hatwo', state: 'done' }] },
    });
  },
);
