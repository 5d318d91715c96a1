/** The parts that all steps of a PostgreSQL database share. */
import { pick } from '@holdfast/world';
import { type Database, databaseOf } from '../postgres/database.ts';
import type { PostgresNode, Server } from '../postgres/server.ts';
import { type Action, AFTER_MOVE, drawDuration, type StepKind } from './step-kind.ts';

export type Target = Action & { readonly database: Database; readonly node: PostgresNode };

export function databaseStep(
  weight: number,
  apply: (target: Target) => void,
  more: Partial<StepKind> = {},
): StepKind {
  return {
    weight,
    suits: ({ resources }) => resources.some(({ kind }) => kind === 'postgres'),
    causes: AFTER_MOVE,
    ...more,
    apply: (action) => {
      const { world, host, step } = action;
      const database = databaseOf(world);
      if (!host.isPowered() || host.isFrozen()) return;
      world.log('world', `${step.kind} on ${host.name} ${step.value ?? ''}`.trim());
      apply({ ...action, database, node: database.nodeOn(host) });
    },
  };
}

export function drawOneOf(
  values: readonly string[],
  duration = drawDuration,
): Pick<StepKind, 'draw'> {
  return { draw: (drawing) => ({ ...duration(drawing), value: pick(drawing.random, values) }) };
}

/** Returns the node's server if it is a standby, and otherwise any standby. */
export function standbyOf({ node, database }: Target): Server | undefined {
  return [node, ...database.nodes].find(({ server }) => server?.isStandby)?.server;
}
