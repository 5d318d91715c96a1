/** A pair that starts with the daemons of a release, and whose daemons can be replaced. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedVersion } from '@holdfast/base/installation';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import {
  ask,
  CRM,
  NODES,
  type Pair,
  preparePair,
  runCheckoutProgram,
  startNode,
  waitForPair,
} from './pair.ts';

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

/** The path and content of the file with which a daemon accepts the web process. */
export const WEB_SETTINGS = ['etc/holdfast-web/settings.json', '{"enabled":true}'] as const;

const SCRIPT = [
  ...['status', 'cluster status', 'quorum status', 'corosync status'],
  ...['fence history', 'fence status', 'configure show', 'node show', 'resource status'],
  ...['ra list ocf', 'ra info ocf:holdfast:dummy', 'explain web'],
  ...[
    'node attribute haone set rack left',
    'resource cleanup web',
    'fence drill hatwo',
    'corosync reload',
  ],
];

/** Runs the shell of a checkout. The first line of `call` has the arguments, the rest is input. */
export async function crm(t: Test, pair: Pair, shell: string, call: string): Promise<string> {
  const [line = '', ...rest] = call.split('\n');
  const words = [CRM, ...line.split(' ').filter((word) => word !== '')];
  const input = rest.join('\n');
  const { code, out, err } = await runCheckoutProgram({ ...pair, checkout: shell }, words, input);
  t.equal(code, 0, `crm ${line} ${err}`);
  return out;
}

/** Runs common queries and changes. Most of them share one script, which fails if any of its lines fails. */
export async function exerciseShell(t: Test, pair: Pair, shell: string): Promise<void> {
  await crm(t, pair, shell, '--json status');
  await crm(t, pair, shell, 'configure property cluster-recheck-interval=7min');
  await crm(t, pair, shell, `\n${SCRIPT.join('\n')}\n`);
}

/** Some metrics have samples only while a failover is not ready. */
export async function blockFailover(t: Test, pair: Pair): Promise<void> {
  await crm(t, pair, pair.checkout, '--wait resource ban db haone');
}

/** Removes everything that a stopped node would lose in a reboot. */
export function clearVolatileFiles({ folder }: Pair, name: string): void {
  for (const file of ['run', 'web.running', 'db.running'])
    rmSync(join(folder, name, file), { recursive: true, force: true });
}

export function journal({ folder }: Pair): readonly string[] {
  const path = join(folder, 'journal');
  return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n').sort() : [];
}

/** Prepares two nodes with the agent `ocf:test:journal`. Does not start the daemons. */
export function prepareJournalPair(t: Test, checkout: string, authkey?: Uint8Array): Pair {
  const pair = preparePair(checkout, false);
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
  }
  return pair;
}

/** Starts two daemons of a release and configures them with its own shell. */
export async function startRelease(t: Test, release: string, authkey?: Uint8Array): Promise<Pair> {
  const pair = prepareJournalPair(t, release, authkey);
  for (const name of NODES) startNode(pair, name);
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

/** Starts a pair in which haone runs the current daemon, and hatwo the released one. */
export async function startMixedPair(t: Test, old: string): Promise<Pair> {
  const pair = await startRelease(t, old);
  await replaceDaemon(t, pair, 'haone', CHECKOUT);
  return pair;
}
