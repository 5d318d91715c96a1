/** Tests the messages about a problem that keeps returning. */
import { newFinding } from '@holdfast/findings';
import t from 'tap';
import {
  BLOCKED,
  cycles,
  DOWN,
  LINK,
  OFFLINE,
  Pair,
  type Stage,
  START_MS,
  WEAK,
} from './support/incident-pair.ts';

void t.test('a flapping problem continues one incident, with growing waits', async (t) => {
  const lasting = newFinding('check-failed-there', 'web has failed on haone', { subject: 'web' });
  // prettier-ignore
  const rows: readonly [string, number, ...Stage[]][] = [
    ['a service', 60, [20, DOWN], [56]],
    ['a service with a lasting finding', 40, [20, DOWN, lasting, WEAK], [90, lasting, WEAK]],
    ['a service that needs a person', 60, [30, DOWN, BLOCKED], [46]],
    ['a node', 12, [180, ...OFFLINE], [200]],
    ['a link', 40, [50, LINK], [60]],
    ['a link that returns at once', 200, [10, LINK], [10]],
    ['irregular outages', 6, [20, DOWN], [30], [60, DOWN], [600]],
  ];
  for (const [name, count, ...stages] of rows) {
    const pair = new Pair();
    await pair.pass([2], ...cycles(count / 2, ...stages));
    pair.members.shift();
    await pair.pass(...cycles(count / 2, ...stages));
    const first = pair.received.findIndex((each) => each['CRM_alert_desc']?.includes('(flapping'));
    const messages = pair.received.slice(first);
    t.ok(first > 0 && first <= 6 && messages.length <= 5, `${name}: ${first}, ${messages.length}`);
    const waits = messages.map(
      (each) => /follows in (\d+)/.exec(each['CRM_alert_details'] ?? '')?.[1],
    );
    t.same([...new Set(waits)].slice(0, 3), ['10', '20', '40'], name);
    await pair.pass([2400]);
    // A finding that lasts belongs to the first incident, which ends separately.
    const id = messages[0]?.['CRM_alert_incident'];
    const own = pair.received.slice(first).filter((each) => each['CRM_alert_incident'] === id);
    t.same(own.slice(0, -1), messages, name);
    t.match(own.at(-1), { CRM_alert_phase: 'ended', CRM_alert_desc: /OK: / }, name);
  }
});

void t.test(
  'no message repeats the previous one, whatever the lengths of the outages',
  async (t) => {
    const crash = (atS: number) =>
      newFinding('past-failure', 'web failed', { sinceMs: START_MS + atS * 1000 });
    for (const downS of [2, 14, 16, 30, 80])
      for (const upS of [10, 16, 60, 400]) {
        const pair = new Pair();
        await pair.pass([2]);
        for (let atS = 2; atS < 4 * (downS + upS); atS += downS + upS)
          await pair.pass([downS, DOWN, crash(atS)], [upS, crash(atS)]);
        await pair.pass([700]);
        const mails = pair.received.map(
          (each) => `${each['CRM_alert_desc'] ?? ''}\n${each['CRM_alert_details'] ?? ''}`,
        );
        t.ok(mails.length > 0);
        t.same(
          mails.filter((mail, index) => mail === mails[index - 1]),
          [],
          `${downS} s down, ${upS} s up`,
        );
      }
  },
);

void t.test('flapping delays no other problem, and no outage that stays', async (t) => {
  const rows: readonly [RegExp, ...Stage[]][] = [
    [/^began .*WARNING: haone is offline/, [20, ...OFFLINE]],
    [/^updated .*DOWN: web \(flapping; you must act/, [10, DOWN, BLOCKED]],
    [/^updated .*DOWN: web \(flapping\)/, [124, DOWN]],
    [/^ended .*OK: web is back/, [260]],
  ];
  for (const [expected, ...stages] of rows) {
    const pair = new Pair();
    const before = await pair.pass([2], ...cycles(4, [20, DOWN], [56]));
    t.equal(before, 'began ended began ended began');
    await pair.pass(...stages);
    const texts = pair.received
      .slice(5)
      .map((each) => `${each['CRM_alert_phase'] ?? ''} ${each['CRM_alert_desc'] ?? ''}`);
    t.match(texts, { length: 1, 0: expected });
  }
});
