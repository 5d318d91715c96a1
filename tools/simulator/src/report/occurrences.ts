/** Records which effects, log events and moments occur in a run. */
import type { World } from '@holdfast/world';
import { watchMoments } from '../run/moments.ts';

export type Occurrences = {
  readonly effects: Set<string>;
  readonly events: Set<string>;
  readonly moments: Set<string>;
  /** The kinds of the steps that took place. */
  readonly steps: Set<string>;
  /** The moments at which an aimed step took place. */
  readonly aimedMoments: Set<string>;
};

export function newOccurrences(): Occurrences {
  return {
    effects: new Set(),
    events: new Set(),
    moments: new Set(),
    steps: new Set(),
    aimedMoments: new Set(),
  };
}

export function watchOccurrences(world: World, { effects, events, moments }: Occurrences): void {
  world.on('effect', ({ effect }) => effects.add(effect.kind));
  world.on('note', ({ note }) => events.add(note.event));
  watchMoments(world, (moment) => moments.add(moment));
}
