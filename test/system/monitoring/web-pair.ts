/** A real pair with a promotable resource, on which both nodes run the web process. */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { TestCluster } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import type { Test } from 'tap';

export type WebNode = {
  readonly node: TestNode;
  readonly port: number;
  readonly metricsPort: number;
  readonly pid: () => number;
  /** Returns the status code and the body, separated by a space, or `000` if the process does not respond. */
  readonly get: (path: string) => Promise<string>;
  readonly until: (path: string, pattern: RegExp) => Promise<string>;
};

/** Confirms every request, as the device of a paused virtual machine might. */
const FENCE_AGENT = `case $(cat) in
*action=metadata*) echo '<resource-agent name="fence_test"><parameters/><actions/></resource-agent>' ;;
*action=status*) exit 2 ;;
esac`;

const CONFIGURATION = `primitive power stonith:fence_test params pcmk_host_list="haone hatwo"
primitive db ocf:test:stateful op monitor interval=1s role=Promoted op monitor interval=2s role=Unpromoted
clone databases db meta promotable=true
location prefer-haone databases role=Promoted 100: haone
rsc_defaults harmless-warnings=fence-race,unencrypted
commit
`;

export const STATEFUL_AGENT = `state="\${0%/*}/$OCF_RESOURCE_INSTANCE.state"
case $1 in
meta-data) echo '<resource-agent name="stateful"><parameters/><actions/></resource-agent>' ;;
start) echo 0 >"$state" && crm_attribute -l reboot -n master-db -v 10 ;;
promote) echo 8 >"$state" ;;
demote) echo 0 >"$state" ;;
stop) rm -f "$state" ;;
monitor) read -r code <"$state" || exit 7; exit "$code" ;;
esac`;

export async function enableWeb(t: Test, node: TestNode): Promise<WebNode> {
  const port = randomInt(20_000, 30_000);
  const metricsPort = port + 10_000;
  const enabled = await node.crm(`web enable --port ${port} --metrics-port ${metricsPort}`);
  t.match(enabled, { code: 0 }, `web enable on ${node.name}`);
  const pid = (): number => Number(readFileSync(join(node.root, 'run/holdfast/web.pid'), 'utf8'));
  t.teardown(() => node.crm('web disable'));
  const get = (path: string): Promise<string> =>
    fetch(`http://127.0.0.1:${metricsPort}${path}`, { signal: AbortSignal.timeout(5000) })
      .then(async (response) => `${response.status} ${await response.text()}`.trim())
      .catch(() => '000');
  const until: WebNode['until'] = (path, pattern) =>
    eventuallyValue(
      `${path} on ${node.name} matches ${pattern.source}`,
      () => get(path),
      (text) => pattern.test(text),
    );
  return { node, port, metricsPort, pid, get, until };
}

export const PROMOTED = '/health/resource/db/promoted';

/** Returns haone, which is the DC's preference for the promoted role, and hatwo. */
export async function startWebPair(t: Test, cluster: TestCluster): Promise<[WebNode, WebNode]> {
  cluster.install('usr/sbin/fence_test', FENCE_AGENT);
  cluster.install('usr/lib/ocf/resource.d/test/stateful', STATEFUL_AGENT);
  await cluster.start({ tokenMs: 3000 });
  t.match(await cluster.node('haone').crm('--force --wait configure', CONFIGURATION), { code: 0 });
  const one = await enableWeb(t, cluster.node('haone'));
  const two = await enableWeb(t, cluster.node('hatwo'));
  await one.until(PROMOTED, /^200/);
  await two.until(PROMOTED, /^503 unpromoted/);
  return [one, two];
}
