import t from 'tap';
import { callId } from '@holdfast/base';
import { bench, config, device, DONE, FAILED, level, OFF, ON } from './support/bench.ts';

const MAP = { pcmk_host_map: 'haone:1;hatwo:2' };

void t.test(
  'a target counts as fenced once its status is off, before it is powered on again',
  (t) => {
    const { ask, answer, due, view } = bench(config([device('pdu', MAP)]));
    t.same(ask('f1', 'hatwo', 'reboot', 0), ['run pdu off hatwo(2) #1']);
    t.equal(due(), 60_000);
    t.same(view(), ['hatwo: pdu: off, attempt 1']);
    t.same(answer(1, DONE, 100), ['run pdu status hatwo(2) #2']);
    t.same(answer(2, OFF, 150), [
      'fenced hatwo (reboot) by pdu after 150 for f1',
      'run pdu on hatwo(2) #3',
    ]);
    t.same(answer(3, DONE, 200), ['run pdu status hatwo(2) #4']);
    t.same(answer(4, ON, 250), ['info: pdu has powered hatwo back on']);
    t.same(view(), []);
    t.equal(due(), undefined);
    t.end();
  },
);

void t.test('the "off" action leaves the target off', (t) => {
  const { ask, answer } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'off', 0);
  answer(1, DONE, 10);
  t.same(answer(2, OFF, 20), ['fenced hatwo (off) by pdu after 20 for f1']);
  t.end();
});

void t.test('an "on" that fails after the target is confirmed off is repeated', (t) => {
  const { ask, answer, view, tick } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'reboot', 0);
  answer(1, DONE, 10);
  answer(2, OFF, 20);
  t.same(answer(3, FAILED, 30, 'Timed out\n'), [
    'warning: pdu could not power hatwo back on: it failed with exit code 1 (Timed out); retrying until it succeeds',
  ]);
  t.same(tick(5030), ['run pdu on hatwo(2) #4']);
  t.same(view(), []);
  t.end();
});

void t.test('fencing fails if the device reports success but the status stays on', (t) => {
  const { ask, answer, view, tick, due } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'reboot', 0);
  answer(1, DONE, 100);
  t.same(answer(2, ON, 200), []);
  const lie = 'pdu: the device accepted the off command, but still reports that the power is on';
  t.same(view(), [`hatwo: pdu will be queried again shortly (last error: ${lie})`]);
  t.equal(due(), 1200, 'a slow relay is given time to switch');
  t.same(tick(1200), ['run pdu status hatwo(2) #3']);
  answer(3, ON, 1300);
  t.same(tick(3300), ['run pdu status hatwo(2) #4']);
  t.same(answer(4, ON, 3400), ['run pdu off hatwo(2) #5'], 'the "off" action is then retried');
  answer(5, DONE, 3500);
  answer(6, ON, 3600);
  tick(4600);
  answer(7, ON, 4700);
  tick(6700);
  t.same(answer(8, ON, 6800), [`failed hatwo (reboot) for f1: ${lie}`]);
  t.same(view(), []);
  t.end();
});

void t.test('a slow relay confirms fencing once it has switched', (t) => {
  const { ask, answer, tick } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'off', 0);
  answer(1, DONE, 100);
  answer(2, ON, 200);
  tick(1200);
  t.same(answer(3, OFF, 1300), ['fenced hatwo (off) by pdu after 1300 for f1']);
  t.end();
});

void t.test('only exit code 2 of a status action confirms that the target is off', (t) => {
  for (const code of [1, 3, 127, 255, -1]) {
    const { ask, answer } = bench(config([device('pdu', { ...MAP, pcmk_off_retries: '1' })]));
    ask('f1', 'hatwo', 'off', 0);
    answer(1, DONE, 10);
    t.match(answer(2, code, 20), [/^failed hatwo \(off\) for f1: pdu: /], `status exits ${code}`);
  }
  const { ask, answer } = bench(config([device('pdu', { ...MAP, pcmk_off_retries: '1' })]));
  ask('f1', 'hatwo', 'off', 0);
  t.match(answer(1, OFF, 10), [/^failed .*exit code 2/], 'an "off" that exits with 2 has failed');
  t.end();
});

void t.test(
  'an unresponsive agent is killed at its timeout, and its late result is ignored',
  (t) => {
    const { ask, answer, due, tick } = bench(
      config([device('pdu', { ...MAP, pcmk_off_timeout: '5s', pcmk_off_retries: '3' })]),
    );
    ask('f1', 'hatwo', 'reboot', 0);
    t.equal(due(), 5000);
    t.same(answer(1, FAILED, 2000), ['run pdu off hatwo(2) #2']);
    t.equal(due(), 5000, 'all attempts share one timeout');
    t.same(tick(4999), []);
    t.same(tick(5000), [
      'kill #2',
      'failed hatwo (reboot) for f1: pdu: it did not respond in time',
    ]);
    t.same(answer(2, DONE, 5100), [], 'the result of the killed agent is ignored');
    t.equal(due(), 35_000, 'only the restoration of power remains');
    t.end();
  },
);

void t.test('a status action that times out does not confirm fencing', (t) => {
  const { ask, answer, send } = bench(config([device('pdu', { ...MAP, pcmk_off_retries: '1' })]));
  ask('f1', 'hatwo', 'off', 0);
  answer(1, DONE, 10);
  const late = { kind: 'device-result', call: callId(2), code: OFF, output: '', timedOut: true };
  t.match(send({ ...late, kind: 'device-result' }, 60_010), [/did not respond in time/]);
  t.end();
});

void t.test('fencing fails if no device covers the target', (t) => {
  const { ask } = bench(config([device('pdu', MAP)]));
  t.same(ask('f1', 'ghost', 'reboot', 0), [
    'failed ghost (reboot) for f1: no fence device can fence ghost',
  ]);
  t.end();
});

void t.test('the node with the delay survives because the other is fenced immediately', (t) => {
  const setup = config([device('pdu', { ...MAP, pcmk_delay_base: 'haone:3s;hatwo:0' })]);
  const one = bench(setup);
  t.same(
    one.ask('f1', 'hatwo', 'reboot', 0),
    ['run pdu off hatwo(2) #1'],
    'haone fences immediately',
  );
  const two = bench(setup);
  t.same(two.ask('f1', 'haone', 'reboot', 0), [
    'notice: pdu is waiting 3000 ms before fencing haone',
  ]);
  t.same(two.respond(0, 2999), [], 'the device is only queried');
  t.equal(two.due(), 3000);
  t.same(two.view(), ['haone: waiting for the fencing delay on pdu to expire']);
  t.same(
    two.tick(3000),
    ['info: the fencing delay for haone has expired', 'run pdu off haone(1) #4'],
    'hatwo fences only after the delay, when it would already be off',
  );
  t.end();
});

void t.test('a retry waits for the delay again', (t) => {
  const { ask, respond, answer } = bench(
    config([device('pdu', { ...MAP, pcmk_delay_base: '1s' })]),
  );
  ask('f1', 'hatwo', 'reboot', 0);
  t.equal(respond(0, 1000).at(-1), 'run pdu off hatwo(2) #2');
  t.same(answer(2, FAILED, 1100), [
    'notice: pdu is waiting 1000 ms before fencing hatwo',
    'run pdu status hatwo(2) #3',
  ]);
  t.same(respond(1100, 2099), []);
  t.equal(respond(2099, 2100).at(-1), 'run pdu off hatwo(2) #4');
  t.end();
});

void t.test('a base delay above the maximum is capped with a warning', (t) => {
  const given = { ...MAP, pcmk_delay_base: '9', pcmk_delay_max: '2' };
  t.same(bench(config([device('pdu', given)])).ask('f1', 'hatwo', 'off', 0), [
    'warning: pdu: pcmk_delay_base is longer than pcmk_delay_max; using pcmk_delay_max',
    'notice: pdu is waiting 2000 ms before fencing hatwo',
  ]);
  t.end();
});

void t.test('a device fences one target at a time unless its action limit allows more', (t) => {
  const { ask, answer, view } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'reboot', 0);
  t.same(ask('f2', 'haone', 'reboot', 5), []);
  t.same(view(), ['hatwo: pdu: off, attempt 1', 'haone: waiting for pdu']);
  t.same(answer(1, FAILED, 10), ['run pdu off hatwo(2) #2']);
  t.same(answer(2, FAILED, 20), [
    'failed hatwo (reboot) for f1: pdu: it failed with exit code 1',
    'run pdu off haone(1) #3',
  ]);
  const both = bench(config([device('pdu', { ...MAP, pcmk_action_limit: '-1' })]));
  both.ask('f1', 'hatwo', 'reboot', 0);
  t.same(both.ask('f2', 'haone', 'reboot', 5), ['run pdu off haone(1) #2'], 'without a limit');
  t.end();
});

void t.test('without levels the next device is tried when one fails', (t) => {
  const { ask, answer } = bench(config([device('b', MAP), device('a', MAP)]));
  t.same(ask('f1', 'hatwo', 'off', 0), ['run a off hatwo(2) #1']);
  answer(1, FAILED, 10);
  t.same(answer(2, FAILED, 20, 'Connection refused'), [
    'warning: a: it failed with exit code 1 (Connection refused); trying b next to fence hatwo',
    'run b off hatwo(2) #3',
  ]);
  answer(3, DONE, 30);
  t.same(answer(4, OFF, 40), ['fenced hatwo (off) by b after 40 for f1']);
  t.end();
});

void t.test('when level 1 fails, level 2 is used', (t) => {
  const setup = config(
    [device('ipmi', { pcmk_off_retries: '1' }), device('pdu', MAP)],
    [level('hatwo', 1, 'ipmi'), level('hatwo', 2, 'pdu')],
  );
  const { ask, answer } = bench(setup);
  t.same(ask('f1', 'hatwo', 'reboot', 0), ['run ipmi off hatwo #1']);
  t.same(answer(1, FAILED, 10), [
    'warning: ipmi: it failed with exit code 1; trying pdu next to fence hatwo',
    'run pdu off hatwo(2) #2',
  ]);
  answer(2, DONE, 20);
  t.match(
    answer(3, OFF, 30),
    [/^fenced hatwo \(reboot\) by pdu/, 'run ipmi on hatwo #4', 'run pdu on hatwo(2) #5'],
    'the failed "off" may have been executed',
  );
  t.end();
});

void t.test(
  'with two power supplies on two PDUs, both are turned off before either is turned on',
  (t) => {
    const setup = config(
      [device('left', MAP), device('right', MAP)],
      [level('hatwo', 1, 'left', 'right')],
    );
    const { ask, answer } = bench(setup);
    ask('f1', 'hatwo', 'reboot', 0);
    answer(1, DONE, 10);
    t.same(
      answer(2, OFF, 20),
      ['run right off hatwo(2) #3'],
      'cutting one supply does not confirm fencing',
    );
    answer(3, DONE, 30);
    t.same(answer(4, OFF, 40), ['run left status hatwo(2) #5']);
    t.same(answer(5, OFF, 42), ['run right status hatwo(2) #6']);
    t.same(answer(6, OFF, 44), [
      'fenced hatwo (reboot) by left+right after 44 for f1',
      'run left on hatwo(2) #7',
      'run right on hatwo(2) #8',
    ]);
    t.match(answer(7, FAILED, 50), [/^warning: left could not power hatwo back on/]);
    t.same(answer(8, DONE, 60), ['run right status hatwo(2) #9']);
    t.end();
  },
);

void t.test('the node is not fenced if one of its two PDUs fails', (t) => {
  const setup = config(
    [device('left', MAP), device('right', { ...MAP, pcmk_off_retries: '1' })],
    [level('hatwo', 1, 'left', 'right')],
  );
  const { ask, answer } = bench(setup);
  ask('f1', 'hatwo', 'reboot', 0);
  answer(1, DONE, 10);
  answer(2, OFF, 20);
  t.same(answer(3, FAILED, 30), [
    'failed hatwo (reboot) for f1: right: it failed with exit code 1',
  ]);
  t.end();
});

void t.test('a supply cut by a failed level is restored when the node is powered on', (t) => {
  const once = { ...MAP, pcmk_off_retries: '1' };
  const setup = config(
    [device('bmc', once), device('left', once), device('right', once)],
    [level('hatwo', 1, 'bmc'), level('hatwo', 2, 'left', 'right')],
  );
  const { ask, answer, respond, state } = bench(setup);
  ask('f1', 'hatwo', 'reboot', 0);
  answer(1, FAILED, 10);
  answer(2, DONE, 20);
  t.same(answer(3, OFF, 30), ['run right off hatwo(2) #4']);
  t.match(answer(4, FAILED, 40), [/^failed hatwo/], 'fencing is not confirmed, and left stays off');
  ask('f2', 'hatwo', 'reboot', 50);
  answer(5, DONE, 60);
  t.match(answer(6, OFF, 70), [
    /^fenced hatwo \(reboot\) by bmc/,
    'run bmc on hatwo(2) #7',
    'run left on hatwo(2) #8',
    'run right on hatwo(2) #9',
  ]);
  for (const call of [7, 8, 9]) answer(call, DONE, 80);
  respond(80, 90_000);
  t.same(state.powerOns, []);
  t.end();
});

void t.test('actions can be renamed, and reboot can be mapped to off', (t) => {
  const { ask, answer } = bench(
    config([device('pdu', { ...MAP, pcmk_off_action: 'olOff', pcmk_reboot_action: 'off' })]),
  );
  t.same(ask('f1', 'hatwo', 'reboot', 0), ['run pdu olOff hatwo(2) #1']);
  answer(1, DONE, 10);
  t.same(answer(2, OFF, 20), ['fenced hatwo (reboot) by pdu after 20 for f1'], 'no "on" follows');
  t.end();
});
