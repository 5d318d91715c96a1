/** Draws a cluster with a PostgreSQL database, under the general faults and those of its servers. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { POSTGRES_ORIGINS, POSTGRES_SETUPS, type PostgresDesign } from '../scenario/postgres.ts';
import { type ClusterDesign, nodeNames, type ResourceDesign } from '../scenario/scenario.ts';

const MODES: readonly PostgresDesign['parameters'][] = [
  ...[{}, {}, {}, {}, {}, { synchronous_strict: 'true' }],
  ...[
    { synchronous: 'false', max_lag_time: '8s', max_lag: '4' },
    { synchronous: 'false', max_lag_time: '8s' },
  ],
];

/** Returns the database, and the address of its clients. */
export function drawPostgresResources(
  random: Prng,
  cluster: ClusterDesign,
): readonly ResourceDesign[] {
  const origin = pick(random, ['one-copy', 'created', 'cold-copies', ...POSTGRES_ORIGINS]);
  const anyNode = (): string => pick(random, nodeNames(cluster));
  const postgres = {
    version: pick(random, [15, 17, 17, 18]),
    origin,
    setups: POSTGRES_SETUPS.filter((setup) => random.chance(1, setup === 'local-commits' ? 10 : 4)),
    parameters: {
      ...pick(random, MODES),
      ...(origin === 'created' && { create_on: anyNode(), password: 'secret' }),
      ...(random.chance(1, 2) && { max_slot_size: '32' }),
      ...(random.chance(1, 5) && { bindir: '/opt/postgres/bin' }),
      ...(random.chance(1, 4) && { stop_timeout: '3s' }),
      ...(random.chance(1, 10) && { keep_diverged: 'false' }),
    },
    ...(random.chance(1, 3) && { hasArchive: true }),
    ...(random.chance(1, 2) && { hasSubscriber: true }),
    ...(random.chance(1, 10) && { hasWeakCommits: true }),
    ...(random.chance(2, 3) && { hasSlowFlushes: true }),
  };
  const timing = { monitorS: between(random, 3, 8), hasRecipeTimeouts: true };
  return [
    { id: 'db', kind: 'postgres', ...timing, postgres },
    {
      ...{ id: 'ip', kind: 'service', monitorS: 10, after: 'db', isColocated: true },
      ...(random.chance(1, 3) && { prefers: anyNode() }),
    },
  ];
}
