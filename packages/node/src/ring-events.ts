/** Translates ring events into controller inputs. */
import type { ControllerInput } from '@holdfast/controller';
import { quorumInfo } from '@holdfast/quorum';
import type { RingEvent } from '@holdfast/totem';
import type { NodeMachine } from './state.ts';

/**
 * Returns undefined for a transitional membership, which is passed to the controller together with the regular
 * membership that follows it.
 */
export function controllerInputFor(
  state: NodeMachine,
  event: RingEvent,
): ControllerInput | undefined {
  switch (event.kind) {
    case 'delivered':
    case 'incompatible':
      return event;
    case 'transitional':
      state.stayed = event.members;
      return undefined;
    case 'regular': {
      const membership = { ...event, kind: 'regular', stayed: state.stayed } as const;
      state.ringSeq = event.ringId.seq;
      state.stayed = [];
      return { kind: 'membership', membership, quorumOffer: quorumInfo(state.quorum) };
    }
  }
}
