/** Tests that the rows of a hot standby show its loans. */
import t from 'tap';
import { BMCS, PDU, planOf, resultOf, rowOf } from './support/designs.js';

const hotStandby = (
  ip = '10.0.0.100',
): string => `primitive web systemd:nginx op monitor interval=10s
clone webs web meta hot-standby=true
primitive vip ocf:holdfast:address params ip=${ip} meta resource-stickiness=100 op monitor interval=10s
colocation together inf: vip webs
location vip-on-haone vip 10: haone
`;

const SWITCHED = 'switch lan\nlink 0 via=lan\n';

void t.test('the address returns before the fencing, if clients reach the standby', (t) => {
  const plan = planOf({ crm: hotStandby() + PDU, wiring: SWITCHED });
  for (const id of ['power:haone', 'hang:haone', 'cable:haone/lan']) {
    const { outcome, story } = rowOf(plan, id);
    t.match(outcome, { verdict: 'fails-over', hasMoved: true }, id);
    t.ok((outcome.recoveryMs ?? Infinity) < 2000, `${id}: ${outcome.recoveryMs} ms`);
    t.ok(story.some(({ text }) => text.includes('borrowed vip from haone')));
  }
  for (const id of ['cable:hatwo/lan', 'switch:lan']) t.match(resultOf(plan, id), /^continues/, id);
  t.end();
});

void t.test('a loan outlasts a fencing that cannot succeed', (t) => {
  const plan = planOf({ crm: hotStandby() + BMCS });
  t.equal(resultOf(plan, 'power:haone'), 'fails over in N s: cannot fence haone');
  t.end();
});

void t.test('nothing is borrowed if only the ring is cut', (t) => {
  const plan = planOf({ crm: hotStandby('192.0.2.9') + PDU, wiring: SWITCHED });
  t.notOk(rowOf(plan, 'cable:haone/lan').story.some(({ text }) => text.includes('borrowed')));
  t.end();
});
