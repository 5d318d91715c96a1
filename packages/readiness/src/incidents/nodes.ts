/** The outages that last until the partition has quorum, or until a node has been fenced. */
import { serviceNames, type ServiceState } from '@holdfast/crm-status';
import { type ClusterNode, resourceFailureText, topAncestorOf } from '@holdfast/status';
import { advise, type IncidentFacts, type OutageCause, timesText } from './cause.ts';
import { outlookOf, settledPlacement } from './outlook.ts';

export function quorumCause(facts: IncidentFacts, state: ServiceState): OutageCause | undefined {
  if (!state.findings.some(({ code }) => code === 'no-quorum')) return undefined;
  const { found, cluster, resumesInMs, nowMs } = facts;
  const absent = serviceNames(
    found.nodes.flatMap(({ name, isOnline }) => (isOnline || name === cluster.node ? [] : name)),
  );
  return {
    problem: `${cluster.node} has no quorum${absent === '' ? '' : `, and cannot reach ${absent}`}`,
    sinceMs: cluster.quorumSinceMs,
    advice: [advise('Options', 'explain', 'quorum')],
    ...(resumesInMs !== undefined && {
      step: () => `resume on ${cluster.node} alone`,
      atMs: nowMs + resumesInMs,
    }),
  };
}

export function fencingCause(facts: IncidentFacts, state: ServiceState): OutageCause | undefined {
  const { found, cluster, silent, fencing } = facts;
  const node = found.nodes.find(({ name, isUnclean }) => isUnclean || silent.includes(name));
  if (node === undefined) return undefined;
  const { name } = node;
  const nodes = settledPlacement(facts)?.get(state.service.name) ?? [];
  const tied = outlookOf(found).tiedTo(state.service.main);
  const isInvolved = node.running.some((part) => tied.includes(topAncestorOf(part)));
  if (!isInvolved && nodes.length === 0 && node.isSeen) return undefined;
  const cause = {
    problem: problemOf(facts, node),
    sinceMs: cluster.lost.find((each) => each.node === name)?.sinceMs ?? null,
    advice: [advise('Details', 'explain', 'fence', name)],
  };
  const [attempts] = fencing.flatMap((each) => (each.node === name ? (each.attempts ?? []) : []));
  return attempts === undefined
    ? { ...cause, ...takeover(facts, state, name, nodes) }
    : { ...cause, ...failedFencing(name, attempts) };
}

/** `crm fence confirm` is not offered, because it corrupts data if the node is still running. */
function failedFencing(
  name: string,
  { failures, reason, nextAtMs }: NonNullable<IncidentFacts['fencing'][number]['attempts']>,
): Partial<OutageCause> {
  return {
    problem: `${name} cannot be powered off (fenced), so no node may take over`,
    tried: [`fencing failed ${timesText(failures)}: ${reason}`],
    step: () =>
      nextAtMs === null ? `wait until ${name} is confirmed off` : `try to fence ${name} again`,
    atMs: nextAtMs,
    needsPerson: true,
    advice: [advise('Options', 'explain', 'fence', name)],
  };
}

function takeover(
  { found }: IncidentFacts,
  state: ServiceState,
  name: string,
  nodes: readonly string[],
): Partial<OutageCause> {
  const first = found.options.isFencing ? `fence (power off) ${name}` : `declare ${name} lost`;
  if (nodes.length === 0) return { advice: [advise('Why', 'explain', state.service.main.xmlId)] };
  const verb = nodes.join() === state.nodes.join() ? 'resume' : 'start';
  return { step: (names) => `${first}, then ${verb} ${names} on ${serviceNames(nodes)}` };
}

function problemOf({ found, silent }: IncidentFacts, node: ClusterNode): string {
  if (!node.isOnline || silent.includes(node.name)) return `${node.name} is not responding`;
  const failure = found.failures.findLast((each) => each.node === node && each.resource.isFailed);
  return failure === undefined ? `${node.name} must be fenced` : resourceFailureText(failure);
}
