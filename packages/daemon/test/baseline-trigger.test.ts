import { fail, ok } from '@holdfast/base';
import type { PreflightRecord } from '@holdfast/ipc';
import { BaselineTrigger } from '#src/preflight/baseline-trigger.js';
import t from 'tap';

const recordOf = (node: string, fingerprint = 'a'): PreflightRecord => ({
  ...{ node, resource: 'shop', settings: '', fingerprint },
  ...{ problems: [], unknown: [], files: [], starts: [] },
});

void t.test('the baseline is recorded once for each change, and retried slowly', async (t) => {
  const state = { now: 0, calls: 0, failures: 0, isBroken: false };
  const trigger = new BaselineTrigger({
    now: () => state.now,
    record: () => {
      state.calls += 1;
      return Promise.resolve(state.isBroken ? fail('broken') : ok(undefined));
    },
    onFailure: () => (state.failures += 1),
  });
  const callsAfter = async (own: PreflightRecord, ...peers: readonly string[]): Promise<number> => {
    await Promise.all([trigger.update([own], peers), trigger.update([own], peers)]);
    return state.calls;
  };
  const [one, two, edited] = [recordOf('haone'), 'hatwo', recordOf('haone', 'b')];
  t.equal(await callsAfter(one), 0, 'a node alone');
  t.equal(await callsAfter(one, two), 1);
  t.equal(await callsAfter(one, two), 1, 'no change');
  t.equal(await callsAfter(edited, two), 2);
  await callsAfter(one);
  t.equal(await callsAfter(edited, two), 3, 'the peer has returned');
  state.isBroken = true;
  for (; state.now <= 100_000; state.now += 10_000) await callsAfter(one, two);
  t.match(state, { calls: 6, failures: 1 });
});
