import t from 'tap';
import { nodeName } from '@holdfast/base';
import { simulatedPair } from './support/pair.ts';

const WEB = ['web', 'büro']
  .map((id) => `<primitive id="${id}" class="ocf" provider="holdfast" type="service"/>`)
  .join('');

void t.test('a resource is not placed on a member whose release rejects its name', (t) => {
  for (const older of ['haone', 'hatwo']) {
    const { world } = simulatedPair({ web: WEB, properties: { 'cluster-recheck-interval': '5s' } });
    for (const { node } of world.hosts.flatMap(({ daemon }) => daemon ?? []))
      node.controller.agreement.legacyMembers = [nodeName(older)];
    world.run(20_000);
    t.same(
      world.hosts.map(({ services }) => services.running().includes('büro')),
      [older !== 'haone', older !== 'hatwo'],
    );
  }
  t.end();
});
