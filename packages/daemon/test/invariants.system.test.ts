/** Tests that a real daemon and its watchdog keeper stop safely when an invariant is violated. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import {
  configureWatchdog,
  firedAt,
  keeperOf,
  waitUntilArmed,
} from '@holdfast/harness/watchdog.js';
import t, { type Test } from 'tap';

/** On SIGUSR2, the daemon's vote count is corrupted, and the daemon is then asked to shut down cleanly. */
const CORRUPT_DAEMON = `
import { NodeDriver } from '${import.meta.resolve('#src/node/driver.js')}';
const { start } = NodeDriver.prototype;
NodeDriver.prototype.start = function () {
  process.on('SIGUSR2', () => {
    this.parts.node.quorum.expectedVotes = 9;
    this.request({ kind: 'stop' });
  });
  start.call(this);
};`;

/** The keeper's state is private to its main module, so SIGUSR2 throws the error directly. */
const BREAK_KEEPER = `
if (process.argv[1]?.includes('watchdog-keeper'))
  process.on('SIGUSR2', () => {
    throw new Error('injected violation');
  });`;

t.jobs = 2;

/** Starts a single node with a watchdog, and waits until it runs its resource. */
async function startNode(t: Test): Promise<TestNode> {
  const cluster = clusterFor(t, { names: ['haone'] });
  configureWatchdog(cluster, 'SBD_WATCHDOG_DEV=stand-in\nSBD_WATCHDOG_TIMEOUT=3\n');
  const node = cluster.node('haone');
  const main = fileURLToPath(import.meta.resolve('#src/main.js'));
  node.start({
    command: [process.execPath, '--import', node.write('daemon.mjs', CORRUPT_DAEMON), main],
    env: { NODE_OPTIONS: `--import=${pathToFileURL(node.write('keeper.mjs', BREAK_KEEPER)).href}` },
    isProcessGroup: true,
  });
  await waitUntilArmed(node);
  await eventually('the resource has started', () => isRunning(node));
  return node;
}

function filesIn(node: TestNode, directory: string): readonly string[] {
  return readdirSync(join(node.root, directory), { recursive: true, encoding: 'utf8' });
}

function isRunning(node: TestNode): boolean {
  return filesIn(node, 'run').some((name) => name.endsWith('dummy-shop.state'));
}

async function expectReset(t: Test, node: TestNode): Promise<void> {
  await eventually('the watchdog fires', () => firedAt(node) !== undefined);
  t.notMatch(node.read('var/log/holdfast/watchdog.log'), /watchdog-disarmed/);
}

void t.test('the daemon exits and leaves the watchdog armed', { buffered: true }, async (t) => {
  const node = await startNode(t);
  t.equal(await node.stop('SIGUSR2'), 70);
  t.match(node.log(), /"broken".*a quorate partition has enough votes .*: 1 of 9/);
  t.ok(
    filesIn(node, 'var/lib/holdfast').some((name) => /^broken-\d+\.txt$/.test(name)),
    'the error is saved',
  );
  t.ok(isRunning(node), 'the resource was not stopped');
  t.notMatch(node.log(), /left the cluster/, 'the node is not reported as down');
  await expectReset(t, node);
});

void t.test('the keeper stops feeding but keeps the device open', { buffered: true }, async (t) => {
  const node = await startNode(t);
  process.kill(keeperOf(node.daemon), 'SIGUSR2');
  await expectReset(t, node);
  t.match(node.read('var/log/holdfast/watchdog.log'), /"broken".*injected violation/);
  t.notMatch(node.log(), /keeper-lost/, 'the keeper did not exit before the reset');
});
