/** Tests the detection of arbitrators that would fail together with the cluster. */
import { readConfiguration } from '@holdfast/cib';
import { arbitratorPlacementWarnings } from '@holdfast/fencing';
import t from 'tap';
import { cibWith } from './support/cib.ts';

const RESOURCES = `<resources>
<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i"><nvpair id="p" name="ip" value="192.0.2.50"/></instance_attributes></primitive>
<primitive id="guest" class="ocf" provider="heartbeat" type="VirtualDomain"/></resources>`;

void t.test('an arbitrator that depends on the cluster is reported', (t) => {
  const { configuration } = readConfiguration(cibWith(RESOURCES));
  const nodes = [1, 2].map((id) => ({ name: `n${id}`, addresses: [`192.0.2.${id}`] }));
  const rows: readonly [string, readonly string[], RegExp][] = [
    ['192.0.2.2', [], /runs on node n2/],
    ['N1', [], /runs on node n1/],
    ['arbiter.example', ['192.0.2.1'], /runs on node n1/],
    ['localhost', [], /loopback/],
    ['arbiter.example', ['192.0.2.50'], /depends on the resource vip/],
    ['guest.example', [], /depends on the resource guest/],
    ['arbiter.example', ['198.51.100.1'], /^$/],
  ];
  for (const [host, addresses, warning] of rows)
    t.match(arbitratorPlacementWarnings({ host, addresses, nodes }, configuration).join(), warning);
  t.end();
});
