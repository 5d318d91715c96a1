/** Takes a released pair through the events that create each of its state files, and copies the directories. */
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Test } from 'tap';
import { ask, HOLDFASTD, NODES, type Pair, startNode, stateOf, waitForPair } from './pair.ts';
import { clearVolatileFiles, crm, startRelease, untilIdle, WEB_SETTINGS } from './release-pair.ts';
import { writeTimerLedger } from './stored-ledgers.ts';

const CONFIGURATION = `configure
property resume-policy=safe
primitive spare ocf:test:journal meta target-role=Stopped
alert undeliverable /bin/false meta incidents=true to operator
commit
`;
const THROW_ON_SIGNAL = 'data:text/javascript,process.on("SIGUSR2",()=>{throw Error("injected")})';

/** Creates `power.json`. The daemon of hatwo follows its plug. */
async function drill(t: Test, pair: Pair): Promise<void> {
  const plug = join(pair.folder, 'plug-2.off');
  const drilled = crm(t, pair, pair.checkout, '--force fence drill hatwo --really');
  await eventually('the plug is off', () => existsSync(plug), { intervalMs: 2 });
  await pair.cluster.node('hatwo').stop('SIGKILL');
  await eventually('the plug is on', () => !existsSync(plug));
  clearVolatileFiles(pair, 'hatwo');
  startNode(pair, 'hatwo');
  await drilled;
  await untilIdle(pair);
}

/** Creates `shutdown.json` and `crashes.json`. */
async function shutDownAndCrash(t: Test, pair: Pair): Promise<void> {
  await crm(t, pair, pair.checkout, 'cluster shutdown');
  await Promise.all(pair.cluster.nodes.map((node) => node.stop('SIGTERM')));
  for (const name of NODES) clearVolatileFiles(pair, name);
  const node = pair.cluster.node('hatwo');
  node.start({
    command: [process.execPath, '--import', THROW_ON_SIGNAL, join(pair.checkout, HOLDFASTD)],
  });
  await node.connect();
  t.equal(await node.stop('SIGUSR2'), 70, 'hatwo crashes');
  for (const name of NODES) startNode(pair, name);
  await untilIdle(pair);
}

/** Leaves an entry in `power-on.json`: haone fences hatwo, but cannot switch it on again. */
async function fenceWithoutPowerOn(pair: Pair): Promise<void> {
  const node = pair.cluster.node('haone');
  const agent = 'usr/sbin/fence_folder';
  node.write(agent, node.read(agent).replace('rm -f "$file"', 'exit 1'));
  await pair.cluster.node('hatwo').stop('SIGKILL');
  await eventually('the plug is off', () => existsSync(join(pair.folder, 'plug-2.off')));
  await eventually('haone records that it ran last', () =>
    node.read('var/lib/holdfast/resume.json').includes('"isLast":true'),
  );
  await waitForPair(pair, 'haone', ['haone']);
  await eventually(
    'incidents.json has the reported loss',
    () =>
      /member-offline hatwo[^}]*isReported\W+true/.test(
        node.read('var/lib/holdfast/incidents.json'),
      ),
    { intervalMs: 1000, timeoutMs: 180_000 },
  );
}

export async function recordState(t: Test, release: string, target: string): Promise<void> {
  const pair = await startRelease(t, release, randomBytes(256));
  await crm(t, pair, release, CONFIGURATION);
  await crm(t, pair, release, '--wait resource param power set pcmk_query_power true');
  pair.cluster.node('haone').write(...WEB_SETTINGS);
  t.equal((await ask(pair, 'haone', 'web.reload')).error, undefined);
  const screen = { user: 'root', canWrite: false, screen: 'wall' };
  t.equal((await ask(pair, 'haone', 'web.login', screen)).error, undefined);
  await crm(t, pair, release, '--force cluster rehearse --check true');
  await drill(t, pair);
  await shutDownAndCrash(t, pair);
  await crm(t, pair, release, '--wait resource unmanage spare');
  await fenceWithoutPowerOn(pair);
  await crm(t, pair, release, 'status');
  await pair.cluster.node('haone').stop('SIGKILL');
  rmSync(target, { recursive: true, force: true });
  for (const name of NODES) {
    cpSync(stateOf(pair.folder, name), join(target, name), { recursive: true });
    await writeTimerLedger(release, join(target, name));
  }
}
