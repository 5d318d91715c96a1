/** Runs the ledgers of outages in virtual time. */
import { sha256 } from '@holdfast/base';
import t from 'tap';
import { serviceRecord } from '#src/outages/history.js';
import { OutageLedger, PACKED_LENGTH_MAX } from '#src/outages/ledger.js';
import { renamedServices } from '#src/outages/renames.js';

const START_MS = Date.UTC(2027, 0, 1);
const DAY = 86_400;

/** Times are in seconds. */
class Member {
  readonly ledger: OutageLedger;
  names = ['магазин'];
  offset: number;
  #nowMs = 0;

  constructor(at = 0, stored = {}, offset = 0) {
    this.offset = offset;
    this.ledger = new OutageLedger(stored, this.#clocks(at));
  }

  see(at: number, cause?: string, from = at): this {
    this.ledger.advance(this.#clocks(at));
    const fromMs = this.#nowMs - (at - from) * 1000;
    const conditionOf = (name: string) =>
      cause === undefined
        ? undefined
        : ({ kind: 'down', fromMs, cause: sha256(name + cause) } as const);
    this.ledger.observe(
      new Map(
        this.names.map((name) => [
          name,
          { isNew: false, changes: [{ atMs: this.#nowMs, condition: conditionOf(name) }] },
        ]),
      ),
    );
    return this;
  }

  /** The number of outages, their length, and the unknown time of the first service. */
  get totals(): readonly number[] {
    this.ledger.pack();
    return [...this.ledger.histories].slice(0, 1).flatMap(([name, history]) => {
      const { count, downMs, unknownMs } = serviceRecord(name, history, this.#nowMs);
      return [count, downMs / 1000, unknownMs / 1000];
    });
  }

  #clocks(at: number) {
    this.#nowMs = START_MS + (at + this.offset) * 1000;
    return { wallMs: this.#nowMs, monotonicMs: at * 1000 };
  }
}

const veteran = (): Member =>
  new Member().see(0).see(20, 'lost').see(21, 'lost', 10).see(30).see(40);

void t.test('unobserved time is unknown', (t) => {
  t.same(veteran().totals, [1, 20, 0], 'an outage is backdated');
  t.same(new Member(100, veteran().ledger.pack()).see(100).totals, [1, 20, 60], 'a blackout');
  t.same(veteran().see(1040).totals, [1, 20, 1000], 'a frozen daemon');
  t.end();
});

void t.test('two ledgers complete each other, whichever prevails', (t) => {
  for (const prevails of [true, false]) {
    for (const stored of [{}, new Member().see(0).see(5).ledger.pack()]) {
      const [old, joined] = [veteran(), new Member(40, stored).see(40)];
      const report = joined.ledger.pack();
      joined.ledger.merge(old.ledger.pack(), prevails);
      old.ledger.merge(report, !prevails);
      t.same(joined.totals, [1, 20, 0]);
      t.same(old.ledger.pack(), joined.ledger.pack());
    }
    const replaced = new Member(100).see(100).see(110);
    replaced.ledger.merge(
      new Member(110, veteran().ledger.pack()).see(110).ledger.pack(),
      prevails,
    );
    t.same(replaced.totals, [1, 20, 60], 'neither node ran for a minute');
  }
  t.end();
});

void t.test('a clock step changes no length', (t) => {
  for (const offset of [-400 * DAY, -5, 5, 400 * DAY]) {
    const member = Object.assign(veteran().see(50, 'hung'), { offset });
    t.same(member.see(60).totals, [2, 30, 0]);
  }
  const reset = new Member(100, veteran().ledger.pack(), -400 * DAY).see(100);
  t.same(
    Object.assign(reset, { offset: 0 }).see(110).totals,
    [1, 20, 60],
    'a boot with a wrong clock',
  );
  t.end();
});

void t.test('a clock step leaves older outages where they were', (t) => {
  const beginnings = (offset: number): readonly number[] => {
    const member = new Member().see(0).see(10, 'lost').see(15);
    for (let at = 60; at <= 7200; at += 60) member.see(at);
    Object.assign(member.see(7210, 'hung'), { offset }).see(7215);
    t.same(member.totals, [2, 10, 0]);
    return [...member.ledger.histories.values()].flatMap(({ periods }) =>
      periods.map(({ fromMs }) => (fromMs - START_MS) / 1000),
    );
  };
  t.same(beginnings(3600), [10, 10_810]);
  t.same(beginnings(-3600), [10, 3610]);
  t.same(beginnings(-DAY), [10 - DAY, 7210 - DAY], 'an outage cannot lie in the future');
  t.end();
});

void t.test('a damaged file is ignored', (t) => {
  const packed = veteran().ledger.pack();
  const { histories: text } = packed;
  for (const histories of [
    null,
    '',
    text.slice(0, -12),
    `${text.slice(0, 40)}AAAA${text.slice(44)}`,
  ])
    t.same(new Member(50, { ...packed, histories }).see(50).totals, [0, 0, 0]);
  t.end();
});

void t.test('the record of 200 services is bounded, and keeps its totals for 90 days', (t) => {
  const member = new Member();
  member.names = Array.from({ length: 200 }, (_, index) => `s${index}`);
  for (let at = 0; at < 300; at += 10) member.see(at, String(at)).see(at + 2);
  t.ok(member.ledger.pack().histories.length <= PACKED_LENGTH_MAX);
  t.same(member.totals, [30, 60, 0]);
  t.same(member.see(89 * DAY).totals.slice(0, 2), [30, 60]);
  t.same(member.see(91 * DAY).totals, [0, 0, 90 * DAY]);
  t.end();
});

void t.test('a record follows a rename, unless that is ambiguous', (t) => {
  const renames = (before: Record<string, string>, after: Record<string, string>) =>
    renamedServices(new Map(Object.entries(before)), new Map(Object.entries(after)));
  t.same(renames({ a: 'x', twin: 'x' }, { b: 'x', twin: 'x' }), [['a', 'b']]);
  t.same(renames({ a: 'x' }, { b: 'y' }), []);
  t.same(renames({ a: 'x', b: 'x' }, { c: 'x' }), []);
  t.same(renames({ a: 'x' }, { b: 'x', c: 'x' }), []);
  const member = new Member().see(0).see(10, 'lost').see(15);
  member.ledger.rename('магазин', 'shop');
  member.names = ['shop'];
  t.same(member.see(20).totals, [1, 5, 0]);
  t.end();
});
