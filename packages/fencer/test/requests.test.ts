/**
 * Tests which fencing requests get a result, and when: merged and differing requests,
 * withdrawal, and limits.
 */
import t from 'tap';
import { nodeName } from '@holdfast/base';
import { bench, config, device, DONE, FAILED, level, OFF, ON } from './support/bench.ts';

const MAP = { pcmk_host_map: 'haone:1;hatwo:2' };

void t.test('identical requests are merged into one job with one result', (t) => {
  const { ask, answer } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'reboot', 0);
  for (const id of ['f2', 'f3', 'f4']) t.same(ask(id, 'hatwo', 'reboot', 10), []);
  answer(1, DONE, 100);
  t.same(answer(2, OFF, 120), [
    'fenced hatwo (reboot) by pdu after 120 for f1,f2,f3,f4',
    'run pdu on hatwo(2) #3',
  ]);
  t.end();
});

void t.test('a node is not fenced if its first outlet is on again when the second is off', (t) => {
  const setup = config(
    [device('left', MAP), device('right', MAP)],
    [level('hatwo', 1, 'left', 'right')],
  );
  const { ask, answer, tick } = bench(setup);
  ask('f1', 'hatwo', 'off', 0);
  answer(1, DONE, 10);
  answer(2, OFF, 20);
  answer(3, DONE, 30);
  t.same(answer(4, OFF, 40), ['run left status hatwo(2) #5']);
  t.same(answer(5, ON, 50), []);
  t.same(tick(1050), ['run left status hatwo(2) #6']);
  t.end();
});

void t.test('a request that arrives during the status check causes another check', (t) => {
  const setup = config(
    [device('left', MAP), device('right', MAP)],
    [level('hatwo', 1, 'left', 'right')],
  );
  const { ask, answer } = bench(setup);
  ask('f1', 'hatwo', 'off', 0);
  answer(1, DONE, 10);
  t.same(ask('f2', 'hatwo', 'off', 15), [], 'the status of left may predate the request');
  answer(2, OFF, 20);
  answer(3, DONE, 30);
  t.same(answer(4, OFF, 40), ['run left status hatwo(2) #5']);
  t.same(answer(5, OFF, 50), ['run right status hatwo(2) #6'], 'only the status is queried');
  t.same(answer(6, OFF, 60), ['fenced hatwo (off) by left+right after 60 for f1,f2']);

  const back = bench(config([device('pdu', MAP)]));
  back.ask('f1', 'hatwo', 'off', 0);
  back.answer(1, DONE, 10);
  back.ask('f2', 'hatwo', 'off', 15);
  t.match(back.answer(2, OFF, 20), [/for f1$/, 'run pdu status hatwo(2) #3']);
  t.same(back.answer(3, ON, 30), []);
  t.same(back.tick(1030), ['run pdu status hatwo(2) #4']);
  back.answer(4, ON, 1040);
  back.tick(3040);
  t.same(
    back.answer(5, ON, 3050),
    ['run pdu off hatwo(2) #6'],
    'a target that is on again is fenced again',
  );
  t.end();
});

void t.test('a request after the result targets the next incarnation and fences again', (t) => {
  const { ask, answer } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'reboot', 0);
  answer(1, DONE, 10);
  answer(2, OFF, 20);
  t.same(
    ask('f2', 'hatwo', 'reboot', 30),
    ['kill #3', 'run pdu off hatwo(2) #4'],
    'a hung "on" does not delay the request',
  );
  t.same(answer(3, DONE, 40), []);
  t.end();
});

void t.test('different requests are not merged, so off after reboot turns the node off', (t) => {
  const { ask, answer } = bench(config([device('pdu', MAP)]));
  ask('f1', 'hatwo', 'reboot', 0);
  ask('f2', 'hatwo', 'off', 1);
  ask('f3', 'hatwo', 'on', 2);
  ask('f4', 'hatwo', 'off', 3);
  answer(1, DONE, 10);
  t.match(answer(2, OFF, 20), [/^fenced hatwo \(reboot\).* for f1$/, 'run pdu off hatwo(2) #3']);
  answer(3, DONE, 40);
  t.same(answer(4, OFF, 50), [
    'fenced hatwo (off) by pdu after 30 for f2,f4',
    'run pdu on hatwo(2) #5',
  ]);
  t.same(answer(5, DONE, 60), ['fenced hatwo (on) by pdu after 10 for f3']);
  t.end();
});

void t.test('a requested "on" fails once its retries are exhausted', (t) => {
  const { ask, answer } = bench(config([device('pdu', MAP)]));
  t.same(ask('f1', 'hatwo', 'on', 0), ['run pdu on hatwo(2) #1']);
  t.same(answer(1, FAILED, 10), ['run pdu on hatwo(2) #2']);
  t.same(answer(2, FAILED, 20), ['failed hatwo (on) for f1: pdu: it failed with exit code 1']);
  t.end();
});

void t.test('a withdrawn request fences no node', (t) => {
  const given = device('pdu', { ...MAP, pcmk_delay_base: '5s' });
  const { ask, send, due, tick } = bench(config([given]));
  ask('f1', 'hatwo', 'reboot', 0);
  t.same(send({ kind: 'withdraw', target: nodeName('hatwo'), why: 'haone has fenced it' }, 100), [
    'notice: fencing of hatwo was withdrawn: haone has fenced it',
    'withdrawn hatwo for f1',
  ]);
  t.equal(due(), undefined);
  t.same(tick(5000), []);
  t.end();
});

void t.test('the number of requests is limited', (t) => {
  const { ask } = bench(config([device('pdu', { pcmk_host_check: 'none' })]));
  for (let count = 0; count < 256; count += 1) ask(`f${count}`, 'hatwo', 'off', 0);
  t.same(ask('late', 'hatwo', 'off', 1), [
    'failed hatwo (off) for late: 256 requests to fence hatwo are already pending',
  ]);
  for (let count = 0; count < 63; count += 1) ask(`n${count}`, `node${count}`, 'off', 2);
  t.match(ask('f', 'one-more', 'off', 3), [/too many nodes are being fenced at once/]);
  t.end();
});

void t.test('the targets of a device are configured or queried from the device', (t) => {
  const listed = device('listed', { pcmk_host_list: 'n1,n2' });
  const dynamic = device('dynamic', {});
  const { ask, answer } = bench(config([listed, dynamic]));
  t.same(
    ask('f1', 'n3', 'off', 0),
    ['run dynamic list n3 #1'],
    'the other device does not list n3',
  );
  t.same(answer(1, DONE, 10, '1,n1,on\n3,n3,on\n'), ['run dynamic off n3 #2']);
  const other = bench(config([dynamic]));
  other.ask('f1', 'n3', 'off', 0);
  t.same(other.answer(1, DONE, 10, '1,n1,on\n'), [
    'failed n3 (off) for f1: no fence device can fence n3',
  ]);
  const unlisted = bench(config([dynamic]));
  unlisted.ask('f1', 'n3', 'off', 0);
  t.same(
    unlisted.answer(1, FAILED, 10),
    ['run dynamic status n3 #2'],
    'the status is queried if the list action fails',
  );
  t.same(
    unlisted.answer(2, DONE, 20),
    ['run dynamic off n3 #3'],
    'a successful status shows that the device can fence n3',
  );
  const byStatus = bench(config([device('s', { pcmk_host_check: 'status' })]));
  t.same(byStatus.ask('f1', 'n3', 'off', 0), ['run s status n3 #1']);
  t.match(byStatus.answer(1, FAILED, 10, 'no such outlet'), [
    /^failed n3 .*it does not recognize n3: exit code 1 \(no such outlet\)/,
  ]);
  t.end();
});
