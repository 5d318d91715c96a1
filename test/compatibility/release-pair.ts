/** A pair that starts with the daemons of a release, and whose daemons can be replaced. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import {
  ask,
  NODES,
  type Pair,
  preparePair,
  runCheckoutProgram,
  startNode,
  waitForPair,
} from './pair.ts';

const CRM = 'packages/crm/dist/main.js';

/** An OCF agent that appends every start and stop to a file shared by both nodes. */
const journalAgent = (root: string): string => `#!/bin/sh
state="${root}/$OCF_RESOURCE_INSTANCE.running"
case "$1" in
  meta-data) echo '<resource-agent name="journal"><version>1.0</version><parameters/><actions>
    <action name="start" timeout="60s"/><action name="stop" timeout="60s"/>
    <action name="monitor" timeout="60s" interval="2s"/></actions></resource-agent>' ;;
  start) echo "start $OCF_RESOURCE_INSTANCE" >>"${root}/../journal"; : >"$state" ;;
  stop) echo "stop $OCF_RESOURCE_INSTANCE" >>"${root}/../journal"; rm -f "$state" ;;
  monitor) [ -e "$state" ] || exit 7 ;;
esac
`;

const CONFIGURATION = `primitive power stonith:fence_folder params pcmk_host_map="haone:1;hatwo:2"
primitive web ocf:test:journal op monitor interval=2s
primitive db ocf:test:journal op monitor interval=2s
location web-home web 100: haone
location db-home db 100: hatwo
rsc_defaults resource-stickiness=1000
commit
`;

export const QUERIES = [
  ...['status', '--json status', 'cluster status', 'quorum status', 'corosync status'],
  ...['fence history', 'fence status', 'configure show', 'node show', 'resource status'],
  ...['ra list ocf', 'ra info ocf:holdfast:dummy', 'explain web'],
];
export const CHANGES = [
  ...['configure property cluster-recheck-interval=7min', 'node attribute haone set rack left'],
  ...['resource cleanup web', 'fence drill hatwo', 'corosync reload'],
];

/** Runs the shell of a checkout. The first line of `call` has the arguments, the rest is input. */
export async function crm(t: Test, pair: Pair, shell: string, call: string): Promise<string> {
  const [line = '', ...rest] = call.split('\n');
  const words = [CRM, ...line.split(' ')];
  const input = rest.join('\n');
  const { code, out, err } = await runCheckoutProgram({ ...pair, checkout: shell }, words, input);
  t.equal(code, 0, `crm ${line} ${err}`);
  return out;
}

export function journal({ folder }: Pair): readonly string[] {
  const path = join(folder, 'journal');
  return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n').sort() : [];
}

/** Starts two daemons of a release and configures them with its own shell. */
export async function startRelease(t: Test, release: string, authkey?: Uint8Array): Promise<Pair> {
  const pair = preparePair(release, false);
  t.teardown(() => pair.cluster.close());
  for (const name of NODES) {
    const root = join(pair.folder, name);
    const provider = join(root, 'usr/lib/ocf/resource.d/test');
    mkdirSync(provider, { recursive: true });
    writeFileSync(join(provider, 'journal'), journalAgent(root), { mode: 0o755 });
    // A busy host must not cause a membership change.
    const conf = join(root, 'etc/corosync/corosync.conf');
    const settings = `token: 5000${authkey === undefined ? '' : '\n  secauth: on'}`;
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('token: 1000', settings));
    if (authkey !== undefined)
      pair.cluster.node(name).write('etc/corosync/authkey', authkey, 0o400);
    startNode(pair, name);
  }
  await waitForPair(pair);
  await crm(t, pair, release, `configure\n${CONFIGURATION}`);
  await eventually('both resources start', () => journal(pair).length === 2 || journal(pair));
  await waitForPair(pair);
  return pair;
}

export async function untilIdle(pair: Pair): Promise<void> {
  for (const name of NODES) await waitForPair(pair, name);
}

/** Replaces one daemon as docs/operate/upgrading.md describes. */
export async function replaceDaemon(
  t: Test,
  pair: Pair,
  name: string,
  checkout: string,
): Promise<void> {
  await crm(t, pair, CHECKOUT, 'configure property maintenance-mode=true');
  await untilIdle(pair);
  t.equal(await pair.cluster.node(name).stop('SIGTERM'), 0, `${name} stops cleanly`);
  startNode({ ...pair, checkout }, name);
  await untilIdle(pair);
  await crm(t, pair, CHECKOUT, 'configure property maintenance-mode=false');
  await untilIdle(pair);
  const { result } = await ask(pair, name, 'cluster.status');
  t.equal(result?.['version'] === installedVersion(), checkout === CHECKOUT, `${name} is replaced`);
  const status = await crm(t, pair, CHECKOUT, 'status');
  t.match(status, /web\s.*Started haone/);
  t.match(status, /db\s.*Started hatwo/);
  t.strictSame(journal(pair), ['start db', 'start web'], 'no resource was restarted');
  t.strictSame((await ask(pair, name, 'fence.history')).result, { entries: [] }, 'no fencing');
}
