/** Says why services are down, what was tried, what comes next, and whether a person must act. */
import { maskSecretsInMessage } from '@holdfast/base';
import { serviceNames, type ServiceState } from '@holdfast/crm-status';
import { findingsFrom } from '@holdfast/findings';
import type { Finding, ServiceIncident } from '@holdfast/ipc';
import { primitivesOf, topAncestorOf, withNeededResources } from '@holdfast/status';
import { advise, type IncidentFacts, type OutageCause } from './cause.ts';
import { checkCause } from './checks.ts';
import { fencingCause, quorumCause } from './nodes.ts';
import { settledPlacement } from './outlook.ts';
import { resourceCause } from './resources.ts';

/** Keeps an incident on one screen, whatever an agent has printed. */
const TEXT_MAX = 200;
/** A volume normally detaches a stalled disk, or drops a stalled peer, within this time. */
const STALL_MS = 2 * 60_000;

/** Services with the same cause share an incident. */
export function serviceIncidents(
  facts: IncidentFacts,
  states: readonly ServiceState[],
): readonly ServiceIncident[] {
  const down = states.filter(({ state }) => state === 'down');
  const causes = new Map<ServiceState, OutageCause>();
  const groups = new Map<string, { readonly cause: OutageCause; readonly names: string[] }>();
  for (const [state, root] of rootsOf(facts, down)) {
    const cause = causes.get(root) ?? causeOf(facts, root, states);
    causes.set(root, cause);
    const key = JSON.stringify([cause.problem, cause.step?.('')]);
    const group = groups.get(key) ?? { cause, names: [] };
    group.names.push(state.service.name);
    groups.set(key, group);
  }
  return [...groups.values()]
    .map(({ cause, names }) => incidentOf(cause, names))
    .sort((a, b) => Number(b.needsPerson) - Number(a.needsPerson));
}

/** Pairs each service with its most basic prerequisite that is down, or else with itself. */
function rootsOf(
  { found }: IncidentFacts,
  down: readonly ServiceState[],
): readonly (readonly [ServiceState, ServiceState])[] {
  const needs = new Map(
    down.map((state) => {
      const parts = state.service.resources.flatMap(primitivesOf);
      const tops = new Set(withNeededResources(found, parts).map(topAncestorOf));
      return [state, down.filter(({ service }) => service.resources.some((top) => tops.has(top)))];
    }),
  );
  return [...needs].map(([state, needed]) => [
    state,
    needed.find((each) => needs.get(each)?.length === 1) ?? state,
  ]);
}

function causeOf(
  facts: IncidentFacts,
  state: ServiceState,
  all: readonly ServiceState[],
): OutageCause {
  const nodeCause = quorumCause(facts, state) ?? fencingCause(facts, state);
  if (nodeCause !== undefined) return nodeCause;
  const findings = findingsFrom('down', state.findings);
  const [first] = findings;
  if (first === undefined || findings.some(({ code }) => code === 'resource-down'))
    return resourceCause(facts, state);
  // A dead link or a blocked disk also makes the checks fail.
  const deeper = findings.find(
    ({ code }) => code !== 'check-failed' && code !== 'service-unreachable',
  );
  if (deeper !== undefined) return findingCause(facts, state, deeper);
  return checkCause(facts, state, all) ?? findingCause(facts, state, first);
}

/** Explains the outage of a service whose resources are all running. */
function findingCause(
  facts: IncidentFacts,
  state: ServiceState,
  { code, text, fix, sinceMs }: Finding,
): OutageCause {
  const { name, main } = state.service;
  const cause = { problem: text, sinceMs, advice: [advise('Details', 'explain', main.xmlId)] };
  const nodes = settledPlacement(facts)?.get(name) ?? [];
  if (nodes.some((node) => !state.nodes.includes(node)))
    return { ...cause, step: (names) => `move ${names} to ${serviceNames(nodes)}` };
  if (code === 'resource-failing') {
    const advice = [advise('Logs', 'resource', 'log', name)];
    return {
      ...cause,
      advice,
      needsPerson: true,
      step: (names) => `recover ${names} after each failure`,
    };
  }
  if (fix !== null) return { ...cause, problem: `${text}; ${fix}` };
  const isBrief = code.endsWith('-stalled') && facts.nowMs - (sinceMs ?? 0) < STALL_MS;
  return { ...cause, step: () => 'wait for the writes to continue', needsPerson: !isBrief };
}

function incidentOf(cause: OutageCause, services: readonly string[]): ServiceIncident {
  const { problem, step, sinceMs = null, atMs = null, tried = [], advice = [] } = cause;
  return {
    services,
    sinceMs,
    problem: shortText(problem),
    tried: tried.map(shortText),
    next:
      step === undefined
        ? null
        : { text: `the cluster will ${step(serviceNames(services))}`, atMs },
    needsPerson: cause.needsPerson ?? step === undefined,
    advice,
  };
}

/** Cuts before a sentence or a clause if it can, because half of a quoted command must not be pasted. */
function shortText(text: string): string {
  const line = maskSecretsInMessage(text).replace(/\s+/g, ' ');
  if (line.length <= TEXT_MAX) return line;
  return `${line.slice(0, TEXT_MAX).replace(/[.;] [^.;]*$| \S*$/, '')} …`;
}
