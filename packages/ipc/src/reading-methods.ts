import type { MethodName } from './schemas.ts';

/** Methods that change nothing in the cluster. The read-only socket serves only these. */
export const READING_METHODS: ReadonlySet<MethodName> = new Set<MethodName>([
  'attribute.query',
  'cib.history',
  'cib.query',
  'cib.refusals',
  'cib.version',
  'fence.history',
  'fence.status',
  'fence.race',
  'cluster.status',
  'cluster.stopping',
  'agent.list',
  'agent.broken',
  'agent.metadata',
  'agent.boot',
  'decision.list',
  'decision.query',
  'explain',
  'quorum.device',
  'resource.log',
  'cluster.watch',
  'log.read',
  'web.login',
  'web.logout',
  'web.sessions',
]);
