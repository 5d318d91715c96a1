/**
 * Lets a rehearsal run the configured service checks. A target names the resource instead of quoting its check, so no
 * command is sent to another node, and the check runs as it does for the monitor.
 */
import { clientFailureOf, type NetworkCheckTarget } from '@holdfast/base';
import type { RehearsalRound } from '@holdfast/ipc';
import { mayBeLocal } from '@holdfast/recovery';
import {
  type CheckedService,
  checkedServices,
  type Cluster,
  type ClusterResource,
  metaList,
  movedResource,
  topAncestorOf,
} from '@holdfast/status';
import { runServiceCheck } from '../services/check-runner.ts';
import type { RehearsalCluster, RehearsalJob } from './context.ts';

type Checks = RehearsalRound['checks'];

/** This target alone passes on every member that supports the others. */
const SCHEME = 'service://';
const ON_ACTIVE = `${SCHEME}active/`;
const AS_CLIENT = `${SCHEME}client/`;

/** A firewall may drop the request for a service that is meant to be local. */
const OPTIONAL_MS_MAX = 5000;

export function isServiceTarget(target: string): boolean {
  return target.startsWith(SCHEME);
}

/** Returns the node that runs the service, if the target must be checked there. */
export function activeNodeFor(
  services: readonly CheckedService[],
  target: string,
): string | undefined {
  const { nodes = [], address } =
    services.find(({ resource }) => target === `${ON_ACTIVE}${resource.xmlId}`) ?? {};
  return (nodes.find((node) => address?.active.includes(node)) ?? nodes[0])?.name;
}

export async function runServiceTarget(
  services: readonly CheckedService[],
  target: string,
  timeoutMs: number,
): Promise<string | null> {
  if (target === SCHEME) return null;
  const service = services.find(({ resource }) => target.endsWith(`/${resource.xmlId}`));
  const check = target.startsWith(ON_ACTIVE) ? service?.target : service?.client;
  if (check === undefined || service?.nodes.length === 0)
    return 'the service is not running, or its check has been removed';
  const limitMs = Math.min(timeoutMs, service?.timeoutMs ?? timeoutMs);
  // A refusal, such as the 403 for a missing document root, does not prove that the service works.
  return clientFailureOf(await runServiceCheck(check, limitMs, service?.client)) ?? null;
}

/** Returns the checks of the services that move. Throws if one of them already fails. */
export async function planServiceChecks(
  { check }: Pick<RehearsalCluster, 'check'>,
  cluster: Cluster,
  { node, peer, moves }: Pick<RehearsalRound, 'node' | 'peer' | 'moves'>,
): Promise<Checks> {
  const isMoved = (resource: ClusterResource | undefined): boolean =>
    moves.some((move) => move.resource === resource?.xmlId);
  // Only the address of a clone moves.
  const candidates = checkedServices(cluster)
    .filter(
      ({ resource }) =>
        isMoved(topAncestorOf(resource)) || isMoved(movedResource(cluster, resource)),
    )
    .flatMap(candidatesOf);
  if (candidates.length === 0) return [];
  for (const member of new Set([node, ...moves.map(({ to }) => to)]))
    if ((await check(member, SCHEME, OPTIONAL_MS_MAX)) !== null) return [];
  const checks: Checks[number][] = [];
  for (const { target, label, isOptional, timeoutMs } of candidates) {
    const failure = await check(peer, target, timeoutMs);
    if (failure === null) checks.push({ target, label, isTentative: false });
    else if (!isOptional) throw new Error(`${label} already fails: ${failure}`);
  }
  return checks;
}

type Candidate = {
  readonly target: string;
  readonly label: string;
  readonly isOptional: boolean;
  readonly timeoutMs: number;
};

/** An agent's start runs its own check, and the derived checks cover its port. */
function candidatesOf(service: CheckedService): readonly Candidate[] {
  const { resource, client, isAgentsOwn, isSubstitute, timeoutMs } = service;
  const { xmlId } = resource;
  const label = `the service check of ${xmlId}`;
  const isOptional =
    mayBeLocal(service) || metaList(resource, 'harmless-warnings').includes('service-unreachable');
  const clientMs = isOptional ? OPTIONAL_MS_MAX : timeoutMs;
  const asClient = { target: `${AS_CLIENT}${xmlId}`, label, isOptional, timeoutMs: clientMs };
  if (isAgentsOwn) return client !== undefined && isMoreThanPort(client) ? [asClient] : [];
  const onActive = {
    target: `${ON_ACTIVE}${xmlId}`,
    label: `${label} (run on its node)`,
    isOptional: isSubstitute,
    timeoutMs,
  };
  return client === undefined ? [onActive] : [onActive, asClient];
}

function isMoreThanPort({ kind, expected }: NetworkCheckTarget): boolean {
  return kind !== 'tcp' || expected !== undefined;
}

/** Returns the resources for which the rehearsal tries more than open ports. */
export function checkedResources({ request, rounds }: RehearsalJob): readonly string[] {
  const hasOwnChecks = request.checks.some(
    (target) => !target.startsWith('tcp://') || target.includes('#'),
  );
  return rounds.flatMap(({ moves, checks }) => [
    ...(hasOwnChecks ? moves.map(({ resource }) => resource) : []),
    ...checks.flatMap(({ target }) =>
      target.startsWith(ON_ACTIVE) ? target.slice(ON_ACTIVE.length) : [],
    ),
  ]);
}
