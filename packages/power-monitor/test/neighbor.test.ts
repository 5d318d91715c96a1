/** The waiver of a fencing delay, from the side of each node. */
import { device, level } from '@holdfast/fencing/test/support/device.js';
import { isLateAgainst, powerMonitorStatus, waiverRaceNotes } from '@holdfast/power-monitor';
import t from 'tap';
import { fencing, HATWO, ON, PDU } from './support/monitor.ts';
import { DELAYED, holder, protectedNode, type Side, WAIVER } from './support/side.ts';

/** Lets the peer hang, with `disturb` in the middle of the probes. */
function afterHang(disturb?: (side: Side) => void): Side {
  const side = holder();
  side.lose(ON);
  side.probe(10);
  disturb?.(side);
  side.probe(10);
  side.split();
  return side;
}

void t.test('a node that has waived its delay fences last until it has the waiver back', (t) => {
  const side = protectedNode();
  const token = side.announced().waiver?.token ?? '';
  t.match(token, /^[0-9a-f]{12}$/);
  t.equal(side.task(), undefined, 'no process runs while the pair is idle');
  t.equal(side.yieldMs(), 0, 'a member is fenced without this wait');
  t.match(waiverRaceNotes(side.state), [/haone appears hung/]);
  t.match(waiverRaceNotes(holder().state), [/hatwo appears hung/]);
  side.hear({ returned: 'an earlier token' });
  t.equal(side.announced().waiver?.token, token);
  side.facts({ isPeerServing: true });
  side.split();
  t.equal(side.yieldMs(), 30_000, 'a revocation alone is not enough');
  side.report({ kind: 'received', token });
  t.equal(side.yieldMs(), 0);
  side.rejoin();
  side.facts();
  t.equal(side.announced().waiver, undefined, 'a new trial shows that the peer knows the turns');
  side.passTrial();
  const next = side.announced().waiver?.token ?? token;
  t.not(next, token, 'a token is used once');
  side.split();
  side.run(4900);
  side.now += 1000;
  side.report({ kind: 'received', token: next });
  t.equal(side.yieldMs(), 30_000, 'a late return leaves no head start');
  t.end();
});

void t.test('the wait covers the delays of all levels', (t) => {
  const side = protectedNode(
    fencing(
      [device('one', DELAYED), device('two', DELAYED)],
      [level('haone', 1, 'one'), level('haone', 2, 'two')],
    ),
  );
  side.split();
  t.equal(side.yieldMs(), 40_000);
  t.end();
});

void t.test('a delay is waived only if that is possible and costs nothing', (t) => {
  const pdu = device('pdu', DELAYED);
  const cases: readonly (readonly [Side, RegExp])[] = [
    [protectedNode(undefined, { isPeerServing: true }), /hatwo runs resources/],
    [protectedNode(undefined, { isPeerRestricted: true }), /standby/],
    [protectedNode(undefined, { isServing: false }), /haone runs no resources/],
    [protectedNode(undefined, { priorityDelayMs: 20_000 }), /stonith-timeout is less than 65 s/],
    [protectedNode(undefined, { isFencing: true }), /in progress/],
    [protectedNode(undefined, { obstacle: 'older' }), /older/],
    [protectedNode({ ...fencing([pdu]), powerQueries: 'checks' }), /fence-evidence/],
    [protectedNode(fencing([pdu, { ...pdu, id: 'san', cuts: 'access' }])), /san is not a power/],
    [
      protectedNode(fencing([pdu, { ...pdu, id: 'sbd', agent: 'fence-sbd' }])),
      /sbd is not a power/,
    ],
    [
      protectedNode(fencing([pdu, { ...PDU, id: 'vm', parameters: { pcmk_host_list: 'hatwo' } }])),
      /vm has no ip/,
    ],
    [protectedNode(fencing([{ ...pdu, agent: 'fence-console' }])), /can be queried/],
    [protectedNode(fencing([device('pdu', { ...DELAYED, pcmk_delay_base: '5s' })])), /^none$/],
  ];
  for (const [side, reason] of cases) {
    t.equal(side.announced().waiver, undefined);
    t.match(side.announced().obstacle ?? 'none', reason);
  }
  t.end();
});

void t.test('a failed trial revokes the waiver, and is repeated', (t) => {
  const side = protectedNode();
  side.run(300_001);
  side.report({ kind: 'listening', addresses: ['b'] });
  side.report({ kind: 'received', token: 'of an earlier task' }, 1);
  side.run(5000);
  t.match(side.announced().obstacle, /does not reach b/);
  side.hear({ returned: side.announced().waiver?.token });
  t.equal(side.announced().waiver, undefined);
  side.run(5000);
  side.report({ kind: 'failed', reason: 'no Perl' });
  t.equal(side.announced().obstacle, 'haone cannot receive probes: no Perl');
  side.effects.length = 0;
  side.rejoin();
  side.facts();
  t.match(side.announced().obstacle, /no Perl/, 'every view repeats the announcement');
  t.end();
});

void t.test('a trial passes only if every address responds', (t) => {
  const side = holder();
  side.hear({ trial: WAIVER });
  side.probe(1, ['a']);
  t.equal(side.task()?.token, undefined);
  side.probe(1, ['a', 'b']);
  t.equal(side.task()?.token, 'secret');
  t.end();
});

void t.test('unanswered probes end the delay, but not the membership timeouts', (t) => {
  t.same(powerMonitorStatus(holder().state)[0]?.neighbor, { isAvailable: true, detail: 'a, b' });
  const side = afterHang();
  t.equal(side.outcome(), 'skip');
  t.not(side.verdict(), 'excluded');
  side.probe(40);
  t.equal(side.outcome(), 'wait', 'the waiver expires long before the peer stops waiting');
  const early = holder();
  early.lose(ON);
  early.split();
  early.probe(7);
  t.equal(early.outcome(), 'wait');
  early.probe(1);
  t.equal(early.outcome(), 'skip');
  t.end();
});

void t.test('one response on one network returns the waiver for good', (t) => {
  const side = afterHang((each) => {
    each.probe(1, ['b']);
  });
  t.equal(side.outcome(), 'the kernel of hatwo responds at b');
  t.equal(side.task()?.token, 'secret');
  side.probe(6);
  t.equal(side.task(), undefined, 'the peer must not be released as the delay ends');
  side.rejoin();
  side.facts();
  side.hear({ waiver: WAIVER });
  t.equal(side.announced().returned, 'secret');
  t.end();
});

void t.test('a used waiver is not returned while its command may be pending', (t) => {
  const side = afterHang();
  side.probe(1, ['a']);
  t.equal(side.outcome(), 'wait');
  t.equal(side.task()?.token, undefined);
  side.rejoin();
  side.facts({ isFencing: true });
  t.equal(side.announced().returned, undefined);
  side.facts();
  t.equal(side.announced().returned, 'secret');
  t.end();
});

void t.test('a fault of this node is no evidence', (t) => {
  t.match(
    afterHang((side) => {
      side.report({ kind: 'failed', reason: 'down' });
    }).outcome(),
    /cannot send probes: down/,
  );
  t.match(
    afterHang((side) => {
      side.run(4000);
      side.report({ kind: 'probed', responding: [] });
    }).outcome(),
    /interrupted/,
  );
  for (const [response, rounds] of [
    [{ code: 1 }, 2],
    [{ ...ON, afterMs: 2000 }, 8],
  ] as const) {
    const side = afterHang((each) => {
      each.responses.set('pdu hatwo', response);
      each.probe(rounds);
      each.responses.clear();
    });
    t.match(side.outcome(), /not responded throughout/);
  }
  t.end();
});

void t.test('a slow device must have responded since the peer fell silent', (t) => {
  const side = holder();
  side.responses.set('pdu hatwo', { ...ON, afterMs: 3000 });
  side.run(15_000);
  side.lose(null);
  side.probe(20);
  side.split();
  t.equal(side.outcome(), 'wait');
  t.end();
});

void t.test('a peer that still sends, or has revoked its waiver, keeps its delay', (t) => {
  const sending = holder();
  sending.split();
  sending.probe(10);
  t.equal(sending.outcome(), 'hatwo is still sending');
  const side = holder();
  side.hear({ waiver: WAIVER, obstacle: 'revoked' });
  t.equal(side.announced().returned, 'secret');
  t.end();
});

void t.test('a holder that misses its turn waits until the peer has had its own', (t) => {
  const side = afterHang();
  side.run(15_000);
  t.equal(side.yieldMs(), 0);
  side.run(1);
  t.equal(side.yieldMs(), 30_000);
  const frozen = holder();
  frozen.now += 20_000;
  frozen.send({ kind: 'tick' });
  frozen.lose(ON);
  frozen.probe(20);
  frozen.split();
  t.same([frozen.outcome(), frozen.yieldMs()], ['haone was frozen', 30_000]);
  t.end();
});

void t.test('a protected node that has lost its devices does not take its waiver back', (t) => {
  const side = protectedNode();
  side.lose(null);
  side.run(3000);
  side.report({ kind: 'received', token: side.task()?.token ?? '' });
  side.split();
  t.equal(side.yieldMs(), 30_000);
  t.end();
});

void t.test(
  'without a waiver, only a protected node is late, and only after a longer outage',
  (t) => {
    const isLateAfter = (side: Side, outageMs: number): boolean => {
      side.lose(null);
      side.split();
      side.run(outageMs);
      return isLateAgainst(side.state, HATWO);
    };
    const unwaived = (): Side => protectedNode(undefined, { isPeerServing: true });
    t.notOk(isLateAfter(unwaived(), 1000));
    t.ok(isLateAfter(unwaived(), 15_000));
    t.notOk(isLateAfter(holder(), 15_000));
    t.end();
  },
);
