/** Detects the moments at which steps are aimed. */
import type { World } from '@holdfast/world';
import type { Moment } from '../scenario/scenario.ts';

const OPERATION_MOMENTS: Readonly<Record<string, Moment>> = {
  start: 'start',
  stop: 'stop',
  promote: 'promote',
  demote: 'demote',
  migrate_to: 'migration',
};

const EFFECT_MOMENTS: Readonly<Record<string, Moment>> = {
  'disk-prepare': 'flush',
  'disk-store': 'flush',
  'disk-commit': 'commit',
  leave: 'leave',
  reread: 'reread',
};

/** The DC logs this when it sends its first actions, which can be a second after the decision. */
const TRANSITION_START = /^transition \d+: [1-9]/;

/** Calls `listener` at every moment, with the node on which it occurs. */
export function watchMoments(world: World, listener: (moment: Moment, node: string) => void): void {
  const views = new Map<string, string>();
  const notify = (moment: Moment | undefined, node: string): void => {
    if (moment !== undefined) listener(moment, node);
  };
  world.on('membership', ({ node, membership }) => {
    if (membership.kind === 'regular') listener('view-change', node);
  });
  world.on(
    'stepped',
    ({
      node,
      machine: {
        controller: { view },
      },
    }) => {
      if (view.kind !== 'agreed' || views.get(node) === view.id) return;
      views.set(node, view.id);
      listener('view-agreed', node);
    },
  );
  world.on('operation-started', ({ node, op }) => {
    if (op.agent.class !== 'stonith') notify(OPERATION_MOMENTS[op.task], node);
  });
  world.on('effect', ({ node, effect }) => {
    notify(EFFECT_MOMENTS[effect.kind], node);
  });
  world.on('decided', ({ node, graph }) => {
    if (graph.actions.length > 0) listener('decision', node);
  });
  world.on('note', ({ node, note }) => {
    if (note.event === 'fence-confirmed') listener('fence-confirmed', node);
    if (note.event === 'transition' && TRANSITION_START.test(note.text))
      listener('transition', node);
  });
  for (const [event, moment] of [
    ['fence-ordered', 'fence'],
    ['daemon-started', 'boot'],
  ] as const)
    world.on(event, ({ node }) => {
      listener(moment, node);
    });
}
