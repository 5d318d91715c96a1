/** The socket method for the metrics that the status does not contain. */
import { newestAttribute } from '@holdfast/attributes';
import { everyResource } from '@holdfast/cib';
import { attributesHere } from '@holdfast/controller';
import { failoversInLog, failoverSteps, type FailoverStep } from '@holdfast/crm-status';
import type { NodeStatistics } from '@holdfast/ipc';
import type { NodeDriver } from '../../node/driver.ts';
import { type ApiAccess, hasDenyRule } from '../access/access.ts';

export function apiNodeStatistics(world: NodeDriver, access: ApiAccess): NodeStatistics {
  const { confFile, decisions, node } = world.parts;
  const { view } = node.controller;
  const members = confFile.running.nodes.filter(
    ({ id }) => view.kind !== 'none' && view.members.includes(id),
  );
  return {
    members: members.map(({ id, name, votes }) => ({ id, name, votes })),
    decisions: { ...decisions.counter.counts },
    lastFailover: lastFailover(world),
    // The lags name resources, which an ACL rule may hide.
    replicaLags: hasDenyRule(access) ? [] : replicaLags(world),
  };
}

function lastFailover({ parts: { log, node } }: NodeDriver): NodeStatistics['lastFailover'] {
  const resources = [...everyResource(node.controller.store.configuration.resources)];
  const idsOf = (list: typeof resources): ReadonlySet<string> => new Set(list.map(({ id }) => id));
  const known = idsOf(resources);
  const instances = idsOf([...everyResource(resources.filter(({ kind }) => kind === 'clone'))]);
  const failover = failoversInLog(
    { node: '', events: log.failovers.lines },
    { isKnown: (id) => known.has(id), isInstance: (id) => instances.has(id) },
  ).at(-1);
  if (failover === undefined) return null;
  const steps = failoverSteps(failover);
  const sum = (...names: readonly FailoverStep['name'][]): number | null => {
    const own = steps.filter(({ name }) => names.includes(name));
    return own.length === 0 ? null : Math.round(own.reduce((total, { ms }) => total + ms, 0));
  };
  const isRecovered = failover.resources.every(({ atMs }) => atMs !== null);
  return {
    detectMs: sum('noticed', 'agreed'),
    fenceMs: failover.fencedMs === null ? null : sum('delayed', 'fenced'),
    startMs: isRecovered ? sum('started') : null,
  };
}

/** A promoted instance publishes `NODE=BYTES` for each of its replicas in the attribute `replica-lag-RESOURCE`. */
export function replicaLags({ parts: { node } }: NodeDriver): NodeStatistics['replicaLags'] {
  const { nodes } = attributesHere(node.controller);
  return [...everyResource(node.controller.store.configuration.resources)].flatMap(({ id }) =>
    [...nodes].flatMap(([source, state]) =>
      [...(newestAttribute(state, `replica-lag-${id}`) ?? '').matchAll(/(\S+)=(\d{1,15})\b/g)].map(
        ([, replica = '', bytes]) => ({
          resource: id,
          source,
          node: replica,
          bytes: Number(bytes),
        }),
      ),
    ),
  );
}
