import { fail, ok } from '@holdfast/base';
import type { PreflightRecord } from '@holdfast/ipc';
import { BaselineTrigger } from '#src/preflight/baseline-trigger.js';
import t from 'tap';

const recordOf = (node: string, fingerprint = 'a'): PreflightRecord => ({
  ...{ node, resource: 'shop', settings: '', fingerprint },
  ...{ problems: [], unknown: [], files: [], starts: [] },
});

void t.test('the baseline is recorded once for each change, and retried slowly', async (t) => {
  const state = { now: 0, calls: 0, failures: 0, isBroken: false, isIdle: true };
  const trigger = new BaselineTrigger({
    now: () => state.now,
    isIdle: () => state.isIdle,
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
  state.isIdle = false;
  t.equal(await callsAfter(edited, two), 1, 'resources are moving');
  state.isIdle = true;
  t.equal(await callsAfter(edited, two), 2);
  await callsAfter(one);
  t.equal(await callsAfter(edited, two), 3, 'the peer has returned');
  state.isBroken = true;
  for (; state.now <= 100_000; state.now += 10_000) await callsAfter(one, two);
  t.match(state, { calls: 6, failures: 1 });
});

void t.test('a comparison that has recorded the files is not repeated', async (t) => {
  let calls = 0;
  const record = () => Promise.resolve(ok((calls += 1)));
  const trigger = new BaselineTrigger({
    now: () => 0,
    isIdle: () => true,
    record,
    onFailure: () => undefined,
  });
  const callsAfter = async (fingerprint: string, isListed: boolean): Promise<number> => {
    const records = [recordOf('haone', fingerprint)];
    trigger.onExamined(records);
    if (isListed) trigger.onListed();
    await trigger.update(records, ['hatwo']);
    return calls;
  };
  t.equal(await callsAfter('a', true), 1, 'the first recording also covers stopped resources');
  t.equal(await callsAfter('b', true), 1);
  t.equal(await callsAfter('c', false), 2, 'crm resource preflight records nothing');
});
