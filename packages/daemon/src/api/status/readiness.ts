/** The socket methods for failover readiness. */
import { fail, instant, ok, type Result } from '@holdfast/base';
import { silentMembers } from '@holdfast/findings';
import type {
  DepartureCost,
  FailoverReadiness,
  Methods,
  RpcFault,
  UnprovenStep,
} from '@holdfast/ipc';
import { calculateDepartureCost } from '../../readiness/calculator.ts';
import { readDeparture, readResumption } from '../../readiness/departure.ts';
import { readReadinessInput } from '../../readiness/input.ts';
import type { RequestChecker } from '../request-checks.ts';
import { type DiagnosticsParts, readableObjects } from '../diagnostics.ts';

const HIDDEN = 'the details require read access to the whole configuration';

/** A cause may quote any part of the configuration, so a caller who cannot read all of it gets only the verdicts. */
export async function apiReadiness(
  parts: DiagnosticsParts,
  waitMs: number | undefined,
): Promise<FailoverReadiness> {
  const readiness = await unlessSilent(parts, await parts.world.readiness.current(waitMs));
  if (await maySeeDetails(parts)) return readiness;
  return {
    ...readiness,
    nodes: readiness.nodes.map((each) => ({ ...each, moves: [], lost: [] })),
    causes: readiness.causes.map((each) => ({ ...withoutDetails(each), by: null })),
    unproven: readiness.unproven.map(withoutDetails),
    overrides: [],
    ...(readiness.rehearsal && { rehearsal: { ...readiness.rehearsal, text: HIDDEN } }),
  };
}

export async function apiDepartureCost(
  parts: DiagnosticsParts & { readonly checkInThread: RequestChecker },
  params: Methods['node.forecast']['params'],
): Promise<Result<DepartureCost, RpcFault>> {
  const { node, scheduler } = parts.world.parts;
  const reading = readReadinessInput(parts.world.parts);
  if (reading === undefined)
    return fail({ code: 'not-ready', message: 'the members have not agreed on a membership yet' });
  const departure = readDeparture(node, params, instant(parts.world.now()));
  const cost = await calculateDepartureCost(scheduler, parts.checkInThread, {
    input: reading.input,
    departure,
  });
  if (await maySeeDetails(parts)) return ok({ ...cost, ...readResumption(node, departure) });
  const isReadable = await readableObjects(parts, ['primitive']);
  return ok({
    ...cost,
    lost: cost.lost.filter(isReadable),
    causes: cost.causes.map(withoutDetails),
  });
}

export async function maySeeDetails(parts: DiagnosticsParts): Promise<boolean> {
  if (parts.access.kind !== 'rules') return true;
  return (await readableObjects(parts, ['configuration']))(undefined);
}

/** The forecast assumes that every member responds, so "ready" is out of date once one has fallen silent. */
async function unlessSilent(
  { world }: DiagnosticsParts,
  readiness: FailoverReadiness,
): Promise<FailoverReadiness> {
  if (readiness.state !== 'ready') return readiness;
  const { ring, links } = await world.parts.ring.status();
  const paths = links.paths.map(({ peer, state }) => ({ node: peer, state }));
  if (silentMembers({ members: ring.members, links: paths }).length === 0) return readiness;
  return {
    ...readiness,
    state: 'unknown',
    isCurrent: false,
    isProven: false,
    nodes: [],
    unproven: [],
  };
}

export function withoutDetails<Step extends Omit<UnprovenStep, 'nodes'>>(step: Step): Step {
  return { ...step, subject: '', text: `${step.code} (${HIDDEN})`, fix: null };
}
