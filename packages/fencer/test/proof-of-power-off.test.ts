/** Tests devices that cannot report whether a node is off, and when their success confirms fencing. */
import t from 'tap';
import type { FenceDevice } from '@holdfast/fencing';
import { nodeName } from '@holdfast/base';
import { type Bench, bench, config, device, DONE, FAILED, level, OFF } from './support/bench.ts';

const MAP = { pcmk_host_map: 'haone:1;hatwo:2' };
const LIST = { pcmk_host_list: 'haone hatwo' };
const BACK = { kind: 'withdraw', target: nodeName('hatwo'), why: 'it is back' } as const;

function agentOf(agent: string, id: string, more: Record<string, string> = LIST): FenceDevice {
  return { ...device(id, more), agent };
}

const ping = agentOf('fence_heuristics_ping', 'ping');
const pdu = device('pdu', MAP);

void t.test(
  'after a heuristic succeeds, the other devices of its level run and confirm fencing',
  (t) => {
    const setup = config([ping, pdu], [level('hatwo', 1, 'ping', 'pdu')]);
    const { ask, answer } = bench(setup);
    t.same(ask('f1', 'hatwo', 'reboot', 0), ['run ping off hatwo #1']);
    t.same(answer(1, DONE, 10), ['run pdu off hatwo(2) #2'], 'the heuristic gets no status query');
    t.same(answer(2, DONE, 20), ['run pdu status hatwo(2) #3']);
    t.same(answer(3, OFF, 30), [
      'fenced hatwo (reboot) by ping+pdu after 30 for f1',
      'run pdu on hatwo(2) #4',
    ]);
    t.same(answer(4, DONE, 40), ['run pdu status hatwo(2) #5'], 'the heuristic gets no "on"');
    t.end();
  },
);

void t.test('a failed heuristic prevents the power device from fencing', (t) => {
  const { ask, answer } = bench(config([ping, pdu], [level('hatwo', 1, 'ping', 'pdu')]));
  ask('f1', 'hatwo', 'off', 0);
  answer(1, FAILED, 10);
  t.match(answer(2, FAILED, 20), [/^failed hatwo \(off\) for f1: ping: it failed/]);
  t.end();
});

void t.test('a heuristic alone cannot fence, with or without a level', (t) => {
  for (const levels of [[level('hatwo', 1, 'ping')], []]) {
    const { ask } = bench(config([ping], levels));
    t.same(ask('f1', 'hatwo', 'off', 0), [
      'failed hatwo (off) for f1: no fence device can fence hatwo',
    ]);
  }
  t.end();
});

void t.test('fencing can be withdrawn if only a heuristic has run', (t) => {
  const slow = device('pdu', { ...MAP, pcmk_delay_base: '5s' });
  const { ask, answer, send } = bench(config([ping, slow], [level('hatwo', 1, 'ping', 'pdu')]));
  ask('f1', 'hatwo', 'reboot', 0);
  answer(1, DONE, 10);
  t.match(send(BACK, 100), [/fencing of hatwo was withdrawn/, 'withdrawn hatwo for f1', 'kill #2']);
  t.end();
});

void t.test(
  'kdump success confirms fencing, and kdump failure falls back to the next level',
  (t) => {
    const setup = config(
      [agentOf('fence_kdump', 'kdump'), pdu],
      [level('hatwo', 1, 'kdump'), level('hatwo', 2, 'pdu')],
    );
    const crashed = bench(setup);
    t.same(crashed.ask('f1', 'hatwo', 'reboot', 0), ['run kdump off hatwo #1']);
    t.same(crashed.ask('f2', 'hatwo', 'reboot', 5), []);
    t.same(crashed.answer(1, DONE, 10), ['fenced hatwo (reboot) by kdump after 10 for f1,f2']);
    t.same(crashed.view(), [], 'no "on" follows, because the node reboots after its dump');
    const silent = bench(setup);
    silent.ask('f1', 'hatwo', 'reboot', 0);
    silent.answer(1, FAILED, 10);
    t.match(
      silent.answer(2, FAILED, 20).join('\n'),
      /trying pdu next to fence hatwo\n.*run pdu off/,
    );
    t.end();
  },
);

/** Requests a reboot and returns the effects of the first successful "off". */
function afterOff({ ask, answer }: Bench): readonly string[] {
  ask('f1', 'hatwo', 'reboot', 0);
  return answer(1, DONE, 10);
}

void t.test('an exit code confirms fencing only if pcmk_trust_exit_code is set', (t) => {
  const plain = bench(config([agentOf('fence_ovh', 'ovh')]));
  t.same(afterOff(plain), ['run ovh status hatwo #2']);
  const trusted = bench(
    config([agentOf('fence_ovh', 'ovh', { ...LIST, pcmk_trust_exit_code: 'Yes' })]),
  );
  t.same(afterOff(trusted), [
    'fenced hatwo (reboot) by ovh after 10 for f1',
    'run ovh on hatwo #2',
  ]);
  t.end();
});

void t.test('SBD reboots with one message, and the wait for it confirms fencing', (t) => {
  for (const agent of ['fence_sbd', 'fence-sbd', 'fence_holdfast_sbd']) {
    const { ask, answer, view } = bench(config([agentOf(agent, 'sbd')]));
    t.same(ask('f1', 'hatwo', 'reboot', 0), ['run sbd reboot hatwo #1'], agent);
    t.same(answer(1, DONE, 10_000), ['fenced hatwo (reboot) by sbd after 10000 for f1'], agent);
    t.same(view(), [], 'no "on" follows, because the node restarts on its own');
    t.same(
      ask('f2', 'hatwo', 'off', 20_000),
      ['run sbd off hatwo #2'],
      'an "off" leaves the node off',
    );
    t.same(answer(2, DONE, 30_000), ['run sbd status hatwo #3']);
    t.same(answer(3, OFF, 30_100), ['fenced hatwo (off) by sbd after 10100 for f2']);
  }
  t.end();
});
