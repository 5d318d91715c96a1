/** A unit whose start fails on its last node is reported as started, so the service check has to show the outage. */
import { nodeName } from '@holdfast/base';
import { primitiveXml } from '@holdfast/node/test/support/failing-resources.js';
import t from 'tap';
import { servedPair } from './support/served-pair.ts';

void t.test('after a failed start of a unit, the first failed check is reported', (t) => {
  const pair = servedPair({
    meta: { 'service-check': 'http://192.0.2.10/' },
    members: primitiveXml('app') + primitiveXml('web'),
  });
  pair.warn('app', 'unit-exited');
  pair.respond = () => (pair.starts.endsWith('b') ? 'refused' : undefined);
  const name = { exact: 'standby' };
  const update = { kind: 'set', name, node: nodeName('a'), value: 'on' } as const;
  pair.request({ kind: 'update-attributes', update });
  pair.pass(2000, 250);
  t.equal(pair.starts, 'ab');
  t.match(pair.records.get('b'), [{ failure: 'refused' }]);
  t.end();
});
