/** Tests that a node is held while fencing is in progress, and that all members share the fencing history. */
import t from 'tap';
import { readNodeFencing, readNodeMachine } from '@holdfast/node';
import { answerDevices, ask, boot, feed, form, pass } from './support/cluster.ts';
import { device, shots, states, three, two, words } from './support/fencing.ts';

void t.test('a node that returns while fencing is in progress is not readmitted', (t) => {
  const { c, a, b } = two();
  c.isSlow = true;
  form(c, [b]);
  t.equal(c.unanswered.length, 1, 'b has started to fence a');
  c.log.length = 0;
  form(c, [a, b]);
  const read = (): string | undefined =>
    readNodeMachine(b.machine).cib.status.nodes.find(({ name }) => name === a.name)?.join;
  t.equal(read(), 'pending');
  t.ok(readNodeFencing(b.machine).targets.find(({ node }) => node === a.name)?.isHeld);
  pass(c, 5000);
  t.same(
    c.log.filter((line) => line.includes(' on ')),
    [],
    'no action is scheduled while the node may still be fenced',
  );
  answerDevices(c);
  t.notOk(a.isUp, 'the fencing takes effect');
  form(c, [b]);
  t.ok(b.runs.has('web'), 'web is recovered without fencing again');
  t.same(shots(c), ['b shoots a']);
  t.end();
});

void t.test(
  'fencing counts as done even if the node rejoins before the result is delivered',
  (t) => {
    const { c, a, b } = two();
    c.isSlow = true;
    const answer = ask(c, b, { kind: 'fence', node: a.name, action: 'reboot' });
    c.view = [];
    answerDevices(c);
    t.notOk(a.isUp);
    boot(c, a);
    form(c, [a, b]);
    t.match(words(answer()), /a confirmed off in/);
    t.same(states(b), ['a done b']);
    t.equal(
      b.machine.controller.replica.fenced.size,
      0,
      'the new incarnation does not count as fenced',
    );
    t.same(readNodeMachine(a.machine).fences, readNodeMachine(b.machine).fences);
    t.end();
  },
);

void t.test(
  'if fencing of a returned node fails, the node is readmitted and fencing is not retried',
  (t) => {
    const { c, a, b } = two();
    c.isSlow = true;
    form(c, [b]);
    c.cutOff.add('b');
    c.log.length = 0;
    form(c, [a, b]);
    answerDevices(c);
    c.isSlow = false;
    pass(c, 21_000);
    const join = readNodeMachine(b.machine).cib.status.nodes.find(
      ({ name }) => name === a.name,
    )?.join;
    t.equal(join, 'member');
    t.same(shots(c), ['b shoots a'], 'only the attempt in progress was made');
    t.same(states(b), ['a withdrawn b']);
    t.equal(b.machine.fencer.jobs.size, 0);
    t.same(
      readNodeMachine(a.machine).fences,
      readNodeMachine(b.machine).fences,
      'both nodes have the same history',
    );
    t.end();
  },
);

void t.test('fencing that is still in its delay is withdrawn immediately', (t) => {
  const delay = '<nvpair id="kill-d" name="pcmk_delay_base" value="a:20s"/>';
  const { c, a, b } = two({ devices: device('kill', delay) });
  c.log.length = 0;
  form(c, [b]);
  form(c, [a, b]);
  pass(c, 30_000);
  t.same(shots(c), []);
  t.ok(a.isUp);
  t.same(states(b), ['a withdrawn b']);
  t.end();
});

void t.test('fencing stops after the maximum number of attempts, until something changes', (t) => {
  const most = '<nvpair id="o2" name="fencing-max-attempts" value="3"/>';
  const delay = '<nvpair id="kill-d" name="pcmk_delay_base" value="b:10s"/>';
  const { c, a, b } = two({ properties: most, devices: device('kill', delay) });
  a.isUp = false;
  c.device = { off: 1, status: 0 };
  form(c, [b]);
  const attempts = (): { failures: number; nextAtMs: number | null } | undefined =>
    readNodeFencing(b.machine).targets.find(({ node }) => node === a.name)?.attempts;
  t.equal(attempts()?.failures, 1);
  t.type(attempts()?.nextAtMs, 'number', 'the time of the next attempt is reported');
  pass(c, 10_000);
  t.match(attempts(), { failures: 3, nextAtMs: null });
  t.ok(b.said.some((line) => line.startsWith('fence-gave-up')));
  const sent = shots(c).length;
  pass(c, 50_000);
  t.equal(shots(c).length, sent, 'no further attempt is made for a minute');
  pass(c, 10_000);
  t.equal(shots(c).length, 2 * sent, 'a device that responds to queries then gets another round');
  c.device = { off: 0, status: 2 };
  ask(c, b, { kind: 'cleanup', resource: undefined, node: undefined });
  t.ok(b.runs.has('web'), 'a cleanup triggers another attempt');
  t.equal(attempts(), undefined);
  t.end();
});

void t.test(
  'the fencing history is the same on all nodes and survives a restart of all daemons',
  (t) => {
    const { c, a, b, d } = three();
    ask(c, a, { kind: 'fence', node: d.name, action: 'reboot' });
    form(c, [a, b]);
    boot(c, d);
    form(c, [a, b, d]);
    t.same(readNodeMachine(d.machine).fences, readNodeMachine(a.machine).fences);
    t.equal(readNodeMachine(d.machine).fences.length, 1);
    const before = readNodeMachine(a.machine).fences;
    for (const host of c.hosts) boot(c, host);
    t.same(readNodeMachine(b.machine).fences, before, 'the history is loaded from the local disk');
    form(c, [a, b, d]);
    for (const host of c.hosts) t.same(readNodeMachine(host.machine).fences, before, host.name);
    t.end();
  },
);

void t.test('the history of a partitioned member is merged when it returns', (t) => {
  const { c, a, b, d } = three();
  c.device = { off: 1, status: 0 };
  form(c, [d]);
  ask(c, d, { kind: 'fence', node: a.name, action: 'off' });
  t.same(states(d), ['a failed c']);
  form(c, [a, b]);
  pass(c, 100);
  form(c, [a, b, d]);
  for (const host of c.hosts) {
    t.ok(states(host).includes('a failed c'), `${host.name} has the entry`);
    t.same(readNodeMachine(host.machine).fences, readNodeMachine(a.machine).fences, host.name);
  }
  t.end();
});

void t.test('a drill queries every device from every other member and records the results', (t) => {
  const { c, a, d } = three({ devices: device('k1') + device('k2') });
  c.log.length = 0;
  c.device = { off: 0, status: 0 };
  const answer = ask(c, a, { kind: 'drill', node: d.name, device: undefined });
  t.same(c.log.filter((line) => line.includes(' asks ')).sort(), [
    'a asks k1 about c',
    'a asks k2 about c',
    'b asks k1 about c',
    'b asks k2 about c',
  ]);
  t.same(shots(c), []);
  t.match(words(answer()), /c via k1 from a: good, status: on, 0 ms/);
  const paths = readNodeFencing(d.machine).paths.filter(({ target }) => target === d.name);
  t.equal(paths.length, 4);
  t.ok(paths.every(({ proof }) => proof?.isGood === true));
  c.cutOff.add('b');
  const second = ask(c, a, { kind: 'drill', node: d.name, device: 'k2' });
  t.match(words(second()), /c via k2 from b: FAILED, its status cannot be read: exit code 1/);
  const failed = readNodeFencing(a.machine).paths.find(
    ({ target, device: by, executor }) => target === d.name && by === 'k2' && executor === 'b',
  )?.proof;
  t.equal(failed?.isGood, false);
  t.type(failed?.goodAtMs, 'number', 'the time of the last success is kept');
  t.match(
    words(ask(c, a, { kind: 'drill', node: d.name, device: 'ghost' })()),
    /ghost does not exist or cannot fence c/,
  );
  t.end();
});

void t.test(
  'real fencing with a specific device uses only that device and verifies its path',
  (t) => {
    const { c, a, d } = three({ devices: device('k1') + device('k2').replace('pdu', 'ipmi') });
    const answer = ask(c, a, { kind: 'fence', node: d.name, action: 'reboot', device: 'k2' });
    for (const host of c.hosts.filter(({ isUp }) => isUp))
      feed(c, host, { kind: 'silent', peer: d.id, silence: 1, silentMs: 0 });
    pass(c, 1000);
    t.match(words(answer()), /c confirmed off/);
    const proofs = readNodeFencing(a.machine).paths.filter(({ proof }) => proof !== undefined);
    t.same(
      proofs.map(({ device: by, proof }) => `${by} ${proof?.kind ?? ''}`),
      ['k2 cycled'],
    );
    t.end();
  },
);
