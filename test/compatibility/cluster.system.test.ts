/**
 * Starts the current daemons on the state directories of a 0.1.0 cluster, and replays the requests recorded with
 * 0.1.0.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import {
  ask,
  exchange,
  fenceSecond,
  NODES,
  type Answer,
  type Pair,
  parameterNames,
  preparePair,
  RELEASED,
  startNode,
  stateOf,
  readPersistentState,
  waitForPair,
} from './pair.ts';
import { recorded } from './recordings.ts';
import { replayCommands } from './replay.ts';
import type { RecordedRequest } from './scenario.ts';
import { lostFields, shapeOf } from './shape.ts';

function numberIn(folder: string, name: string): number {
  return Number(readFileSync(join(folder, name), 'utf8'));
}

/** Returns the request with its recorded `base` version replaced by the current CIB version. */
async function lineToSend(pair: Pair, request: string): Promise<string> {
  const { method, params, ...rest } = JSON.parse(request) as {
    readonly method: string;
    readonly params: { readonly base?: string };
  };
  if (params.base === undefined || params.base === '0.0.0') return request;
  const { result } = await ask(pair, 'haone', 'cib.query');
  return JSON.stringify({ ...rest, method, params: { ...params, base: result?.['version'] } });
}

void t.test('a cluster continues from the state written by 0.1.0', async (t) => {
  const pair = preparePair(CHECKOUT, true);
  t.teardown(() => pair.cluster.close());
  for (const name of NODES) startNode(pair, name);
  await waitForPair(pair);

  await t.test('the state directories are loaded completely', async (t) => {
    t.same(await readPersistentState(pair), recorded('state.json'));
    const { result } = await ask(pair, 'haone', 'cluster.status');
    const { ring } = result as { readonly ring: { readonly id: string } };
    for (const name of NODES) {
      const released = join(RELEASED, 'state', name);
      const seq = Number.parseInt(ring.id.split('.')[1] ?? '', 16);
      t.ok(seq > numberIn(released, 'ring-seq'), `ring ${ring.id} is newer than all earlier rings`);
      t.ok(
        numberIn(stateOf(pair.folder, name), 'life') > numberIn(released, 'life'),
        `${name} has a higher incarnation`,
      );
    }
  });

  await t.test('every installed agent is loaded', (t) => {
    const log = readFileSync(join(pair.folder, 'haone/var/log/holdfast/holdfast.log'), 'utf8');
    t.notMatch(log, /plugin-broken/);
    t.end();
  });

  await t.test('requests from the 0.1.0 client get compatible responses', async (t) => {
    for (const each of recorded('requests.json') as readonly RecordedRequest[]) {
      const line = await lineToSend(pair, each.request);
      const { result, error } = (await exchange(pair.cluster.node('haone').socket, line)) as Answer;
      const what = line.slice(0, 160);
      t.equal(error?.data?.code, each.fault, `${what}: ${JSON.stringify(error)}`);
      if (each.result !== undefined) t.same(lostFields(each.result, shapeOf(result)), [], what);
      const parameters = parameterNames(String(result?.['xml']));
      const lost = each.parameters.filter((name) => !parameters.includes(name));
      t.same(lost, [], `${what}: parameters`);
      if (line.includes('quorum.expect')) await waitForPair(pair);
    }
  });

  await t.test('the 0.1.0 command lines behave as before', async (t) => {
    await replayCommands(t, pair, 'cluster-commands.json');
    t.equal(await fenceSecond(pair), 100, 'the daemon of a fenced node exits with 100');
    await replayCommands(t, pair, 'last-commands.json');
    t.equal(
      await pair.cluster.node('haone').stop(),
      0,
      'the daemon of a stopped node exits with 0',
    );
  });
});
