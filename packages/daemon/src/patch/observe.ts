/** Reads the facts on which a patch decides from the state of a running node. */
import { monotonicNow } from '@holdfast/base';
import { parseBoolean } from '@holdfast/cib';
import { type ServiceState, serviceStates } from '@holdfast/crm-status';
import { effectiveImpact, findingBlocks } from '@holdfast/findings';
import type { FailoverReadiness, Finding } from '@holdfast/ipc';
import { readNodeActivity } from '@holdfast/node';
import { isCurrentPass, type ServiceCheckRecord } from '@holdfast/recovery';
import {
  type CheckedService,
  checkedServices,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  instanceParameters,
  needsFailover,
  primitivesOf,
  serviceResourceIds,
} from '@holdfast/status';
import { PATCH_STANDBY } from '@holdfast/findings/producers';
import { currentFindings } from '../api/status/findings.ts';
import { readMemberEntries } from '../members/reports.ts';
import type { NodeDriver } from '../node/driver.ts';
import { readDeparture } from '../readiness/departure.ts';
import { patchBannedNode } from '../rehearsal/bans.ts';
import { type ClusterSituation, readSituation } from '../rehearsal/placement.ts';
import { readinessObstacles } from '../rehearsal/plan.ts';
import type { ClusterFacts, PatchNode, PatchService } from './protocol.ts';
import { connectedResources } from './stages.ts';

const DATA_CAUSES = ['agent-warning', 'not-promotable'];

type Reading = {
  readonly found: Cluster;
  readonly failover: FailoverReadiness;
  readonly situation: ClusterSituation;
  readonly members: readonly string[];
};

/** Returns undefined unless this node is a quorate member of a pair. Waits up to `waitMs` for the forecast. */
export async function observeCluster(
  driver: NodeDriver,
  waitMs: number,
): Promise<ClusterFacts | undefined> {
  const { findings, found, failover, cluster } = await currentFindings(driver, waitMs);
  const { node } = driver.parts;
  const { members } = cluster.ring;
  const self = found.nodeByName.get(cluster.node);
  const peer = found.nodes.find((each) => each !== self);
  if (self === undefined || peer === undefined || !isPresent(self, members)) return undefined;
  if (!cluster.quorum.quorate || cluster.dc === null) return undefined;
  const situation = readSituation(found);
  const reading = { found, failover, situation, members };
  const checks = {
    all: checkedServices(found),
    records: readMemberEntries(node, 'checks', members),
  };
  const slots = cluster.resourceWarnings?.find(({ code }) => code === 'slot-sync');
  const keepsQuorum = readDeparture(node, { action: 'stop' }, monotonicNow()).isQuorate;
  return {
    self: nodeOf(self, reading),
    peer: nodeOf(peer, reading),
    isIdle: readNodeActivity(node) === 'idle',
    banned: patchBannedNode(found.cib.configuration),
    services: serviceStates(found, findings).flatMap((each) => serviceOf(each, checks)),
    connected: connectedResources(found),
    failures: situation.failures,
    obstacles: [
      ...forecastObstacles(failover),
      ...strictDatabases(found),
      ...[situation.handoverObstacle, slots && `${slots.resource}: ${slots.message}`].flatMap(
        (text) => (text === undefined ? [] : { code: 'handover', text }),
      ),
    ],
    maintenance: findings.find(({ code }) => code === 'maintenance-mode')?.text,
    departureObstacle: keepsQuorum
      ? findings.find(preventsDeparture)?.text
      : `${peer.name} would have no quorum without ${self.name}`,
  };
}

/** The host's own check of its next kernel is more recent than an agent's. */
function preventsDeparture(finding: Finding): boolean {
  const { code, isAccepted } = finding;
  const blocks = findingBlocks(finding, 'power-cycle') && code !== 'kernel-module';
  return !isAccepted && (blocks || code === 'member-silent');
}

function forecastObstacles(failover: FailoverReadiness): ClusterFacts['obstacles'] {
  if (failover.state === 'not-applicable') return [];
  const general = readinessObstacles({ ...failover, causes: [] }, true);
  if (general.length > 0) return general.map((text) => ({ code: 'unknown', text }));
  return failover.causes.flatMap((cause) =>
    readinessObstacles({ ...failover, causes: [cause] }, true).map((text) => ({
      code: cause.code,
      text,
    })),
  );
}

function strictDatabases(found: Cluster): ClusterFacts['obstacles'] {
  const isStrict = (each: ClusterResource): boolean =>
    each.agent?.type === 'postgres' &&
    each.active.length > 0 &&
    parseBoolean(instanceParameters(found, each, each.active[0]).get('synchronous_strict')) ===
      true;
  return found.nodes
    .flatMap(({ running }) => running.filter(isStrict))
    .map(({ xmlId }) => ({
      code: 'strict',
      text: `${xmlId} would block all commits while a node is in standby; for the patch, run crm resource param ${xmlId} set synchronous_strict false`,
    }));
}

function isPresent(node: ClusterNode, members: readonly string[]): boolean {
  return members.includes(node.name) && node.isOnline && !node.isUnclean && !node.isLeaving;
}

function nodeOf(node: ClusterNode, { failover, situation, members }: Reading): PatchNode {
  const { name, attributes, isStandby, running } = node;
  const holder = attributes.get('standby') === PATCH_STANDBY ? 'patch' : 'administrator';
  const stale = failover.causes.find(
    ({ code, nodes }) => DATA_CAUSES.includes(code) && nodes.includes(name),
  );
  return {
    name,
    isPresent: isPresent(node, members),
    standby: isStandby ? holder : 'off',
    roles: situation.placements
      .filter(({ nodes }) => nodes.every((each) => each === name))
      .map(({ resource, task }) => ({ resource, task })),
    isActive: running.some(({ agent }) => agent?.class !== 'stonith'),
    dataObstacle:
      failover.isCurrent || failover.state === 'not-applicable'
        ? stale?.text
        : 'the readiness is unknown',
  };
}

type Checks = {
  readonly all: readonly CheckedService[];
  readonly records: readonly ServiceCheckRecord[];
};

function serviceOf({ service, nodes, findings }: ServiceState, checks: Checks): PatchService[] {
  const { name, main, resources, address } = service;
  if (!primitivesOf(main).some(needsFailover)) return [];
  const isPlaced = [...resources, ...(address === undefined ? [] : [address])].every(isServing);
  const ids = serviceResourceIds(service);
  // An agent's start has run the agent's own check.
  const own = checks.all.filter(
    (each) => ids.includes(each.resource.xmlId) && !each.isAgentsOwn && !each.isSubstitute,
  );
  const open = own.flatMap((check) => openChecks(check, nodes, checks));
  const down = findings.find((each) => effectiveImpact(each) === 'down');
  const result = open.some(({ hasFailed }) => hasFailed) ? 'failed' : 'pending';
  const problem = isPlaced ? (open[0]?.text ?? down?.text) : `${name} is not running`;
  return [
    {
      ...{ name, nodes, isPlaced, problem, checks: open.length === 0 ? 'passed' : result },
      isDefinite: open.some(({ isDefinite }) => isDefinite),
      checkTimeoutMs: Math.max(0, ...own.map(({ timeoutMs }) => timeoutMs)),
    },
  ];
}

function openChecks(
  { resource: { xmlId } }: CheckedService,
  nodes: readonly string[],
  { all, records }: Checks,
): readonly { readonly text: string; readonly hasFailed: boolean; readonly isDefinite: boolean }[] {
  return nodes.flatMap((node) => {
    const record = records.find((each) => each.resource === xmlId && each.node === node);
    if (record !== undefined && isCurrentPass(record, all)) return [];
    const reason = record?.failure ?? record?.unknown;
    const result = reason === undefined ? 'has not passed yet' : `does not pass: ${reason}`;
    return {
      text: `the check of ${xmlId} ${result}`,
      hasFailed: record?.failure !== undefined,
      isDefinite: record?.isDefinite === true,
    };
  });
}

/** One instance of a clone is enough, and it must be promoted if the clone is promotable. */
function isServing(top: ClusterResource): boolean {
  const parts = primitivesOf(top).filter(needsFailover);
  const serves = ({ active, role, pending }: ClusterResource): boolean =>
    active.some(({ isOnline }) => isOnline) &&
    !/^(start|stop|promote|demote)$/.test(pending?.task ?? '') &&
    (!top.isPromotable || role === 'Promoted');
  return parts.every(({ xmlId }) => parts.some((each) => each.xmlId === xmlId && serves(each)));
}
