/** Tests that the status and the recovery follow the instance that clients reach through a floating address. */
import { shortStatusOf } from '@holdfast/crm-status/test/support/short-status.js';
import { standingFindings } from '@holdfast/findings/producers';
import {
  locationXml,
  metaXml,
  primitiveXml,
  PROMOTABLE,
} from '@holdfast/node/test/support/failing-resources.js';
import t from 'tap';
import { servedPair } from './support/served-pair.ts';

type Pair = ReturnType<typeof servedPair>;

const ERROR = 'HTTP status 500';

function findingsOf({ status: found, records }: Pair) {
  const checks = { records: [...records.values()].flat(), rehearsed: [] };
  return standingFindings({ found, checks, warnings: [], hasArbitrator: false }).filter(
    ({ impact }) => impact === 'down',
  );
}

function holder({ status }: Pair): string | undefined {
  return status.nodes.find(({ running }) => running.some(({ id }) => id === 'ip'))?.name;
}

/** The address has left `a`, whose instance works again. */
function afterFirstFailure(): Pair {
  const meta = metaXml('web', { 'service-check': '80' });
  const pair = servedPair({
    members: '',
    others: `<clone id="webs">${primitiveXml('web').replace('<operations>', `${meta}$&`)}</clone>`,
    constraints: `${locationXml('site', 'a', 1)}<rsc_colocation id="c" rsc="site" with-rsc="webs" score="INFINITY"/>`,
  });
  pair.pass(10_000);
  pair.respond = (node) => (node === 'a' ? ERROR : undefined);
  pair.pass(40_000);
  pair.respond = () => undefined;
  pair.pass(10_000);
  return pair;
}

for (const cleanup of ['a cleanup', 'no cleanup'])
  void t.test(`after ${cleanup}, the address returns to the node whose check passes`, (t) => {
    const pair = afterFirstFailure();
    if (cleanup === 'a cleanup')
      pair.request({ kind: 'cleanup', resource: 'web', node: undefined, isOnlyFailed: true });
    pair.pass(10_000);
    t.equal(holder(pair), 'b');
    pair.respond = (node) => (node === 'b' ? ERROR : undefined);
    pair.pass(40_000);
    t.same([holder(pair), findingsOf(pair)], ['a', []]);
    t.end();
  });

void t.test('an address that overloads every node stops moving, and is shown as down', (t) => {
  const pair = afterFirstFailure();
  pair.respond = (node) => (node === holder(pair) ? ERROR : undefined);
  pair.pass(4 * 60_000);
  t.ok(pair.laterStarts.filter((each) => each.startsWith('ip')).length <= 4);
  t.match(findingsOf(pair), [{ code: 'check-failed', node: holder(pair) }]);
  t.match(shortStatusOf(pair.status, findingsOf(pair)), /^web +DOWN/m);
  t.end();
});

void t.test(
  'an address beside the unpromoted instance is an outage, unless that is asked for',
  (t) => {
    const order =
      '<rsc_order id="o" first="c" first-action="promote" then="site" then-action="start"/>';
    const beside = (role: string) =>
      `<rsc_colocation id="w" rsc="site" with-rsc="c" score="INFINITY" ${role}/>`;
    const preferences = `${locationXml('site', 'b', 1)}<rsc_location id="p" rsc="c" role="Promoted" node="a" score="1000"/>`;
    const misplaced = {
      text: 'ip is on b, but c is promoted on a',
      fix: 'crm configure colocation site-beside-c inf: site c:Promoted',
    };
    for (const [tie, expected] of [
      [order, [misplaced]],
      [beside(''), [misplaced]],
      [order + beside('with-rsc-role="Unpromoted"'), []],
      [order + beside('with-rsc-role="Promoted"'), []],
    ] as const) {
      const others = PROMOTABLE.resources ?? '';
      const pair = servedPair({ members: '', others, constraints: preferences + tie });
      t.match(findingsOf(pair), expected, tie);
    }
    t.end();
  },
);
