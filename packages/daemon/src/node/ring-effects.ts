/** Performs the node's effects that concern the ring thread. */
import type { NodeEffect, NodeInput } from '@holdfast/node';
import type { RingThread } from '@holdfast/ring-thread';

type RingEffect = Extract<
  NodeEffect,
  { kind: 'multicast' | 'watch-peers' | 'exclude-peer' | 'check-view' }
>;

type Driver = {
  readonly parts: { readonly ring: RingThread };
  readonly nodeInput: (input: NodeInput) => void;
};

export function performRingEffect(driver: Driver, effect: RingEffect): void {
  const { ring } = driver.parts;
  switch (effect.kind) {
    case 'multicast':
      ring.multicast(effect.payload, effect.isSafe);
      return;
    case 'watch-peers':
      ring.watch(effect.peers);
      return;
    case 'exclude-peer':
      ring.exclude(effect.peer, effect.silence);
      return;
    case 'check-view':
      void ring.status().then((status) => {
        driver.nodeInput({ kind: 'view-checked', voidUpTo: status.ring.voidUpTo });
      });
      return;
  }
}
