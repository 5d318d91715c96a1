/** The findings about the state of the resources. */
import type { Finding } from '@holdfast/ipc';
import {
  type Cluster,
  downServices,
  downServiceText,
  primitivesOf,
  reachedNodes,
  resourceFailureText,
  topAncestorOf,
} from '@holdfast/status';
import type { FindingsInput } from './input.ts';
import { failingResourceText } from '../texts.ts';
import { newFinding } from '../finding.ts';

/** `failing` has the resources whose service check has not passed since it failed. */
export function resourceFindings(
  found: Cluster,
  silent: readonly string[],
  failing: readonly string[] = [],
): readonly Finding[] {
  // The finding `safe-mode` covers the services whose state is unknown.
  const down = downServices(found, silent).filter(({ reason }) => reason !== 'unknown');
  const primitives = found.resources.flatMap(primitivesOf);
  const unrecovered = new Set([
    ...down.map(({ id }) => id),
    ...primitives.filter(({ isFailed }) => isFailed).map(({ xmlId }) => xmlId),
  ]);
  const latest = new Map(
    found.failures.map((each) => [`${each.resource.xmlId} ${each.node.name}`, each]),
  );
  const blocked = new Set(
    primitives.filter(({ isBlocked }) => isBlocked).map(({ xmlId }) => xmlId),
  );
  const about = (subject: string): Pick<Finding, 'subject' | 'fix'> => ({
    subject,
    fix: `see crm explain ${subject}`,
  });
  return [
    ...[...latest.values()].map((failure) => {
      const {
        resource: { xmlId },
        node: { name },
        entry,
      } = failure;
      return newFinding(
        unrecovered.has(xmlId) ? 'resource-failed' : 'past-failure',
        resourceFailureText(failure),
        {
          subject: xmlId,
          node: name,
          // A cleanup would cancel the recovery.
          fix:
            (unrecovered.has(xmlId) && failure.resource.agent?.class !== 'stonith') ||
            failing.includes(xmlId)
              ? `see crm explain ${xmlId}`
              : `crm resource cleanup ${xmlId} ${name}`,
          sinceMs: entry.lastRcChange > 0 ? entry.lastRcChange * 1000 : null,
        },
      );
    }),
    ...down.map((each) =>
      newFinding(
        each.resource.agent?.class === 'stonith' ? 'fence-device-down' : 'resource-down',
        downServiceText(each),
        about(each.id),
      ),
    ),
    ...[...blocked].map((id) => newFinding('resource-blocked', `${id} is blocked`, about(id))),
  ];
}

/** Between a restart and the next monitor, the CIB shows such a resource as running. */
export function failingFindings({ cluster, found }: FindingsInput): readonly Finding[] {
  return (cluster.failingResources ?? []).map((each) => {
    const { resource: subject, node } = each;
    const code = isOnlyServedOn(found, subject, node) ? 'resource-failing' : 'instance-failing';
    const fix = `see crm resource log ${subject.replace(/:\d+$/, '')}`;
    return newFinding(code, failingResourceText(each), { subject, node, fix });
  });
}

/** Returns true if the clients of a primitive depend on its instance on this node. */
export function isOnlyServedOn(found: Cluster, id: string, node: string): boolean {
  const parts = found.resources
    .flatMap(primitivesOf)
    .filter((each) => (each.id === id || each.xmlId === id) && each.agent?.class !== 'stonith')
    .filter((each) => each.role === 'Promoted' || !topAncestorOf(each).isPromotable);
  const [first] = parts;
  const nodes =
    first === undefined
      ? []
      : reachedNodes(
          found,
          first,
          parts.flatMap(({ active }) => active),
        );
  return nodes.length > 0 && nodes.every(({ name }) => name === node);
}
