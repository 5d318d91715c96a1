/** A node counts as off only when its power supplies have drained, and its outlets stay off for several seconds. */
import { nodeName } from '@holdfast/base';
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import type { FenceDevice } from '@holdfast/fencing';
import { device } from '@holdfast/fencing/test/support/device.js';
import t from 'tap';
import { bench, config, DONE, FAILED, level, OFF, type Wish } from './support/bench.ts';

const target = nodeName('hatwo');

/** Runs a fencer whose devices form one level and respond at once. `log` has the commands and results, with times. */
function rack(devices: readonly FenceDevice[], stored?: string) {
  const ids = devices.map(({ id }) => id);
  const fencer = bench(config(devices, [level(target, 1, ...ids)]), 1, stored);
  const off = new Set<string>();
  const log: string[] = [];
  let now = 0;
  const handle = (lines: readonly string[]): void => {
    for (const line of lines) {
      const [kind = '', id = '', action = ''] = line.split(' ');
      if (/^(fenced|failed|withdrawn)$/.test(kind)) log.push(`${now} ${kind}`);
      if (kind !== 'run') continue;
      if (action !== 'status') log.push(`${now} ${id} ${action}`);
      if (action === 'off') off.add(id);
      if (action === 'on') off.delete(id);
      const code = action === 'status' && off.has(id) ? OFF : DONE;
      handle(fencer.answer(Number(line.split('#')[1]), code, now));
    }
  };
  return {
    fencer,
    off,
    handle,
    ask: (wish: Wish) => {
      handle(fencer.ask(`f${now}`, target, wish, now));
    },
    runTo: (endMs = 20_000): string => {
      const limit = loopLimit('running the fencer');
      for (now = fencer.due() ?? endMs; now < endMs; now = fencer.due() ?? endMs) {
        limit();
        handle(fencer.tick(now));
      }
      now = endMs;
      return log.join(', ');
    },
  };
}

const REBOOT = '0 a off, 3000 fenced, 3000 a on';
const AT_ONCE = '0 a off, 0 fenced, 0 a on';

void t.test('the wait depends on the device, and not on the request', (t) => {
  const rows: readonly (readonly [string, Record<string, string>, Wish, string])[] = [
    ['fence-pdu', {}, 'reboot', REBOOT],
    ['fence-pdu', {}, { action: 'reboot', device: 'a' }, REBOOT],
    ['fence-pdu', {}, 'off', '0 a off, 3000 fenced'],
    ['fence-pdu', { pcmk_reboot_action: 'off' }, 'reboot', '0 a off, 3000 fenced'],
    ['fence-pdu', { pcmk_off_action: 'reboot' }, 'off', REBOOT],
    ['fence-pdu', { discharge_time: '8s' }, 'reboot', '0 a off, 8000 fenced, 8000 a on'],
    ['fence-pdu', { discharge_time: '20ms' }, 'reboot', '0 a off, 1000 fenced, 3000 a on'],
    ['fence-pdu', { discharge_time: 'soon' }, 'reboot', REBOOT],
    ['fence-pdu', { discharge_time: '-1' }, 'reboot', REBOOT],
    ['fence-pdu', { discharge_time: '0.5' }, 'reboot', '0 a off, 1000 fenced, 3000 a on'],
    ['fence-pdu', { discharge_time: '0' }, 'reboot', AT_ONCE],
    ['fence-smartplug', {}, 'reboot', REBOOT],
    ['fence_apc_snmp', {}, 'reboot', REBOOT],
    ['fence_homemade', {}, 'reboot', REBOOT],
    ['fence_homemade', { pcmk_trust_exit_code: 'true' }, 'reboot', REBOOT],
    ['fence-ipmi', {}, 'reboot', AT_ONCE],
    ['fence_virsh', {}, 'reboot', AT_ONCE],
  ];
  for (const [agent, parameters, wish, expected] of rows) {
    const { ask, runTo } = rack([{ ...device('a', parameters), agent }]);
    ask(wish);
    t.equal(runTo(), expected, JSON.stringify([agent, parameters, wish]));
  }
  t.end();
});

void t.test('two supplies drain together, from the last "off"', (t) => {
  const { ask, runTo } = rack([device('a'), device('b', { pcmk_delay_base: '2s' })]);
  ask('reboot');
  t.equal(runTo(), '0 a off, 2000 b off, 5000 fenced, 5000 a on, 5000 b on');
  t.end();
});

void t.test('the wait starts again if the outlet has been on', (t) => {
  for (const [isOffAgain, expected] of [
    [false, '0 a off, 6000 a off, 9000 fenced'],
    [true, '0 a off, 7000 fenced'],
  ] as const) {
    const { ask, runTo, off } = rack([device('a')]);
    ask('off');
    off.clear();
    runTo(3500);
    if (isOffAgain) off.add('a');
    t.equal(runTo(), expected);
  }
  t.end();
});

void t.test('neither a withdrawal, a manual "on" nor a restart shortens the wait', (t) => {
  const withdrawn = rack([device('a'), device('b')]);
  withdrawn.ask('reboot');
  withdrawn.runTo(100);
  withdrawn.handle(withdrawn.fencer.send({ kind: 'withdraw', target, why: 'it is back' }, 100));
  t.equal(withdrawn.runTo(), '0 a off, 0 b off, 3000 fenced, 3000 a on, 3000 b on');

  const manual = rack([device('a')]);
  manual.ask({ action: 'off', isManual: true });
  manual.runTo(100);
  manual.ask({ action: 'on', isManual: true });
  t.equal(manual.runTo(), `${REBOOT}, 3000 fenced`);

  const crashed = rack([device('a')]);
  crashed.ask('reboot');
  const { fencer, handle, runTo } = rack([device('a')], crashed.fencer.disk.text);
  const cluster = { ...fencer.state.cluster, isQuorate: true };
  handle(fencer.send({ kind: 'cluster', cluster }, 0));
  t.equal(runTo(), '3000 a on');
  t.end();
});

void t.test('a failed query after the wait is repeated without another "off"', (t) => {
  const fencer = bench(config([device('a', { pcmk_host_list: target })]));
  fencer.ask('f', target, 'off', 0);
  fencer.answer(1, DONE, 0);
  fencer.answer(2, OFF, 0);
  fencer.tick(3000);
  t.same(fencer.answer(3, FAILED, 3000), []);
  t.same(fencer.tick(4000), ['run a status hatwo #4']);
  t.match(fencer.answer(4, OFF, 4000), [/^fenced/]);
  t.end();
});
