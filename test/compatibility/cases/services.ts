/** Runs services on an encrypted pair during an upgrade and a downgrade, and then fails over to the released node. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { ask, type Pair, readPersistentState } from '../pair.ts';
import { crm, exerciseShell, replaceDaemon, startRelease, untilIdle } from '../release-pair.ts';

const PROVIDER = 'usr/lib/ocf/resource.d/released';

/** Installs the release's compiled dummy agent on a node, with the libraries of the checkout `installed`. */
function installAgent(pair: Pair, name: string, installed: string): void {
  const node = pair.cluster.node(name);
  const directory = join(node.root, PROVIDER);
  for (const file of ['agent.js', 'main.js'])
    node.write(join(PROVIDER, file), readFileSync(join(pair.checkout, 'agents/dummy/dist', file)));
  node.write(join(PROVIDER, 'package.json'), '{"type":"module"}');
  node.write(
    join(PROVIDER, 'dummy'),
    `#!/bin/sh\nexec "${process.execPath}" "${directory}/main.js" "$@"\n`,
    0o755,
  );
  rmSync(join(directory, 'node_modules'), { force: true });
  symlinkSync(join(installed, 'node_modules'), join(directory, 'node_modules'));
}

/** Adds a process on haone, and returns a function that counts how often it has been started. */
async function addService(t: Test, pair: Pair): Promise<() => number> {
  installAgent(pair, 'haone', CHECKOUT);
  installAgent(pair, 'hatwo', pair.checkout);
  const node = pair.cluster.node('haone');
  const script = `#!/bin/sh\necho >>"$0.starts"\nexec sh -c 'while [ -e "$0" ]; do sleep 1; done' "$0"\n`;
  const lines = [
    `primitive shop ocf:holdfast:service params command=${node.write('shop', script, 0o755)} op monitor interval=10s`,
    'primitive compiled ocf:released:dummy op monitor interval=20s',
    'primitive each ocf:holdfast:dummy op monitor interval=20s',
    ...['group site compiled shop', 'clone all each', 'location site-home site 100: haone'],
  ];
  await crm(t, pair, pair.checkout, ['configure', ...lines, 'commit\n'].join('\n'));
  const starts = (): number => node.read('shop.starts').length;
  await eventually('the service starts', () => starts() > 0 || node.log());
  await untilIdle(pair);
  return starts;
}

/** The current node may reject a feature that its peer lacks, but their configurations must not diverge. */
async function tryNewerFeatures(pair: Pair): Promise<void> {
  const node = pair.cluster.node('haone');
  const env = { ...process.env, HOLDFAST_ROOT: node.root };
  for (const option of ['--private', '--delay=1s'])
    await runProgram([join(CHECKOUT, 'libexec/attrd_updater'), '-n', 'load', '-U', '1', option], {
      env,
    });
  await node.crm(
    'configure',
    'alert mail /bin/true\ntag both: web db\nrole viewer read cib\ncommit\n',
  );
  await node.crm('configure', 'property batch-limit=7\ncommit confirmed 10s\n');
  const read = async (name: string): Promise<string> =>
    String((await ask(pair, name, 'cib.query', { section: 'configuration' })).result?.['xml']);
  await eventually(
    'both nodes have the same configuration, without the unconfirmed change',
    async () => {
      const [one, two] = [await read('haone'), await read('hatwo')];
      return (one === two && one.includes('"shop"') && !one.includes('batch-limit')) || [one, two];
    },
  );
}

export async function testServices(t: Test, old: string): Promise<void> {
  const pair = await startRelease(t, old, randomBytes(256));
  const starts = await addService(t, pair);
  await replaceDaemon(t, pair, 'haone', CHECKOUT);
  await exerciseShell(t, pair, old);
  await tryNewerFeatures(pair);
  await replaceDaemon(t, pair, 'hatwo', CHECKOUT);
  await replaceDaemon(t, pair, 'haone', old);
  t.equal(starts(), 1, 'the process was not restarted');
  t.match(await crm(t, pair, CHECKOUT, 'status'), /shop\s.*Started haone/);

  await pair.cluster.node('hatwo').stop('SIGKILL');
  await eventually('the released node takes over', () =>
    existsSync(join(pair.folder, 'haone/db.running')),
  );
  t.match(await readPersistentState(pair), { fences: [{ target: 'hatwo', state: 'done' }] });
}
