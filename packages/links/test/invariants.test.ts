/** Tests that the invariant checks detect a corrupted state. */
import { nodeId } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import { checkLinksInvariants, type LinksState } from '@holdfast/links';
import t from 'tap';
import { Net } from './support/net.ts';

function connected(): LinksState {
  const net = new Net();
  net.run(100);
  return net.node(1).state;
}

void t.test('a corrupted link state is detected', (t) => {
  expectViolations(t, connected, checkLinksInvariants, [
    [
      'reachable exactly if',
      (s) => Object.assign(s.peers.get(nodeId(2)) ?? {}, { isReachable: false }),
    ],
    ['has a local interface', (s) => s.interfaces.delete(0)],
    ['is monitored', (s) => (s.dueAt = undefined)],
    ['exactly the configured peers', (s) => (s.settings = { ...s.settings, peers: [] })],
  ]);
});
