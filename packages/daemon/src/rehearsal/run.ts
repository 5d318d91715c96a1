/** The steps of a rehearsal. Each round vacates one node, and is led by another node if it includes a power cycle. */
import { errorMessage, formatDuration, listOf, milliseconds, wallClockNow } from '@holdfast/base';
import type { RehearsalRound } from '@holdfast/ipc';
import { AddressWatch } from './address-watch.ts';
import { checkedHost, isUrlCheck } from './client-check.ts';
import type { RehearsalContext, RehearsalJob } from './context.ts';
import { reviewFenceDelay } from './fence-delay.ts';
import { requireSameData } from './host-named-data.ts';
import { placementOf, resourceList } from './placement.ts';
import { readinessObstacles } from './plan.ts';
import { abandonRehearsal, returnHome } from './return-home.ts';
import { checkedResources, isServiceTarget } from './service-checks.ts';
import { Supervisor, WaitExpired } from './supervisor.ts';

type Round = RehearsalRound & {
  readonly context: RehearsalContext;
  readonly supervisor: Supervisor;
  readonly watch: AddressWatch;
  readonly request: RehearsalJob['request'];
};

class CheckFailure extends Error {}

/** A program may exit shortly after its service manager has reported the start. */
const HOLD_MS = 2000;
/** The time for a script on the standby to act on the exit code of `crm`, before its host loses power. */
const CLIENT_EXIT_MS = 10_000;

export async function runRehearsal(context: RehearsalContext, job: RehearsalJob): Promise<void> {
  const { request } = job;
  const rounds = [...job.rounds];
  try {
    for (const [next, round] of [...rounds.entries()].slice(job.next)) {
      const supervisor = new Supervisor(context);
      supervisor.verify();
      if (round.devices.length > 0 && round.node === context.self) {
        await context.handOver(round.peer, { request, rounds, next });
        return;
      }
      if (next > 0 && round.moves.length === 0) {
        await saveInterim(context, round.node, rounds.slice(0, next));
        await supervisor.during(context.sleep(CLIENT_EXIT_MS));
      }
      const watch = new AddressWatch(context, round);
      const running = runRound({ ...round, context, request, supervisor, watch });
      rounds[next] = { ...round, checks: await running.finally(watch.cancel.bind(watch)) };
    }
    await context.queryUntestedPaths();
    await context.save({ checked: checkedResources(job) });
    const remarks = await reviewFenceDelay(context, request);
    await context.conclude(true, [summaryOf(rounds), ...remarks].join('; '));
  } catch (cause) {
    if (cause instanceof CheckFailure && request.checks.length > 0)
      await context.save({ needsCheck: true });
    await abandonRehearsal(context, errorMessage(cause), cause instanceof CheckFailure);
  }
}

/** The standbys come last, so all moves have passed by now. */
function saveInterim(
  context: RehearsalContext,
  node: string,
  passed: readonly RehearsalRound[],
): Promise<void> {
  const { outageMs } = context.record();
  const result = { atMs: wallClockNow(), isGood: true, text: summaryOf(passed), outageMs };
  return context.save({ interim: { node, result } });
}

/** Returns the checks that were run. */
async function runRound(planned: Round): Promise<Round['checks']> {
  const { context, supervisor, request, node, peer, devices } = planned;
  const leftAt = await vacate(planned);
  const round = { ...planned, checks: await supervisor.during(confirmedChecks(planned)) };
  await measureOutage(round, node, leftAt);
  await supervisor.during(context.sleep(HOLD_MS));
  await supervisor.untilIdle();
  if (round.moves.length > 0) await supervisor.during(requireSameData(context, node, peer));
  // This records the starts, together with the files that they used.
  await supervisor.during(context.preflight());
  for (const device of devices) await powerCycle(round, device);
  if (devices.length > 0) await context.save({ failedCycles: otherFailedCycles(round) });
  await untilServing(round, node);
  await moveBack(round);
  await supervisor.during(context.preflight());
  for (const member of [node, peer])
    await supervisor.until(
      async () => readinessObstacles(await context.readiness(member), request.powerCycle)[0],
    );
  return round.checks;
}

/** If clients cannot use the services on their original node, the node on which they could becomes their home. */
async function moveBack(round: Round): Promise<void> {
  const { context, supervisor, peer } = round;
  const { placements } = context.situation();
  try {
    await returnHome(context, supervisor, {
      onDeparture: () => round.watch.begin(round.node),
      onArrival: (startedAt) => measureOutage(round, peer, startedAt),
    });
  } catch (cause) {
    if (!(cause instanceof CheckFailure)) throw cause;
    await context.save({ homes: placements });
    throw new CheckFailure(`${cause.message}; the services stay on ${peer}, where it passed`);
  }
}

function ban({ context, request, moves, node }: Round): Promise<void> {
  return context.setBans(
    moves.map((move) => ({ ...move, node })),
    2 * request.timeoutMs,
  );
}

/** Returns the time at which the move began. */
async function vacate(round: Round): Promise<number> {
  const { context, supervisor, moves, node } = round;
  const homes = moves.map((move) => placementOf(context.record().homes, move));
  await supervisor.until(() => context.situation().handoverObstacle);
  if (moves.length > 0) await context.report(`moving ${resourceList(moves)} off ${node}`);
  await round.watch.begin(round.peer);
  await ban(round);
  const startedAt = context.now();
  await supervisor.untilPlaced((now) =>
    homes.filter((home) => {
      const { nodes, count } = placementOf(now, home);
      return nodes.includes(node) || count < home.count;
    }),
  );
  supervisor.expectedRunning = homes;
  return startedAt;
}

/** A port that only the vacated node had open, and still has, does not belong to a service that moved. */
async function confirmedChecks({ context, checks, node }: Round): Promise<Round['checks']> {
  const addresses = checks
    .filter(({ isTentative }) => isTentative)
    .map(({ target }) => checkedHost(target));
  const open = addresses.length === 0 ? [] : await context.listeners(node, addresses);
  const dropped = checks.filter(({ target, isTentative }) => isTentative && open.includes(target));
  for (const { label } of dropped)
    await context.report(`${label} is not checked, because its server has stayed on ${node}`);
  return checks.filter((each) => !dropped.includes(each));
}

/** Returns true if every check has passed at its first attempt. */
async function untilServing(
  { context, supervisor, checks, request }: Round,
  client: string,
): Promise<boolean> {
  let attempts = 0;
  for (const { target, label } of checks)
    await supervisor
      .until(async () => {
        // A request that was sent to the previous node may hang.
        const limitMs = Math.ceil(
          request.checkTimeoutMs / (isUrlCheck(target) && !isServiceTarget(target) ? 3 : 1),
        );
        attempts += 1;
        const failure = await context.check(client, target, limitMs);
        return failure === null
          ? undefined
          : `${label} failed from ${client} after the move: ${failure}`;
      }, request.checkTimeoutMs)
      .catch((cause: unknown) => {
        throw cause instanceof WaitExpired ? new CheckFailure(cause.message) : cause;
      });
  return attempts === checks.length;
}

async function measureOutage(round: Round, client: string, startedAt: number): Promise<void> {
  const { context, moves, checks } = round;
  const gapMs = await round.watch.finish();
  // An open port does not end the outage of a service that fails its check.
  const measuredMs = (await untilServing(round, client)) ? gapMs : undefined;
  if (moves.length === 0) return;
  const outageMs = Math.round(measuredMs ?? context.now() - startedAt);
  const live = moves.filter(({ isLive }) => isLive === true).length;
  if (live < moves.length)
    await context.save({ outageMs: Math.max(outageMs, context.record().outageMs ?? 0) });
  const passed =
    checks.length === 0
      ? ''
      : `; ${checks.length === 1 ? (checks[0]?.label ?? '') : `all ${checks.length} checks`} passed from ${client}`;
  const outage = live === 0 ? 'moved with an outage of' : 'moved with an outage of at most';
  const what = live === moves.length ? 'migrated live in' : outage;
  await context.report(`${what} ${formatDuration(milliseconds(outageMs))}${passed}`);
}

/** The vacated node may hold the only current copy of some data, or the scheduler may have moved a service to it. */
function untilExpendable({ context, supervisor, node, moves }: Round): Promise<void> {
  return supervisor.until(async () => {
    const readiness = await context.readiness();
    if (!context.isIdle()) return 'the cluster has not settled';
    const { placements } = context.situation();
    const hosted = [
      ...placements.filter(({ nodes }) => nodes.every((each) => each === node)),
      ...moves.filter((move) => placementOf(placements, move).nodes.includes(node)),
    ];
    if (hosted.length > 0)
      throw new Error(`${node} was not power-cycled, because it now runs ${resourceList(hosted)}`);
    return readinessObstacles(readiness, true)[0];
  });
}

async function powerCycle(round: Round, device: string): Promise<void> {
  const { context, supervisor, node } = round;
  await untilExpendable(round);
  await ban(round);
  await context.report(`power-cycling ${node} with ${device}`);
  // A client on that node needs time to print the step, and its user may still interrupt it.
  await supervisor.during(context.sleep(HOLD_MS));
  await untilExpendable(round);
  const before = context.membership();
  supervisor.expectedDown = node;
  // The entry comes first, so that it also remains if the leader fails.
  await context.save({ failedCycles: [...otherFailedCycles(round), node] });
  if (device === round.watchdog) await drillWatchdog(round);
  else await supervisor.during(context.drill(node, device));
  await supervisor.until(() => {
    const isNew = (context.membership() ?? before) !== before;
    const isBack = isNew && context.situation().available.includes(node) && context.isIdle();
    return isBack ? undefined : `${node} has not rejoined after the power cycle`;
  });
  supervisor.expectedDown = undefined;
  await context.report(`${node} has rejoined`);
  await supervisor.during(context.preflight());
}

/** The reset cannot be called off, so the services must not return to the node while it is still due. */
async function drillWatchdog({ context, supervisor, node, request }: Round): Promise<void> {
  const drill = context.drillWatchdog(node, request.timeoutMs);
  const ended = Promise.allSettled([drill]).then(() => true);
  try {
    await supervisor.during(drill);
  } finally {
    while (context.situation().available.includes(node))
      if ((await Promise.race([ended, context.sleep(100)])) === true) break;
  }
}

function otherFailedCycles({ context, node }: Round): readonly string[] {
  return context.record().failedCycles.filter((each) => each !== node);
}

function summaryOf(rounds: readonly RehearsalRound[]): string {
  return rounds
    .flatMap(({ node, moves, checks, devices }) => [
      ...(moves.length === 0
        ? []
        : [`moved ${resourceList(moves)} off ${node} and back${limitOf(checks)}`]),
      ...(devices.length === 0 ? [] : [`power-cycled ${node} with ${listOf(devices)}`]),
    ])
    .join('; ');
}

function limitOf(checks: Round['checks']): string {
  if (checks.length === 0) return ' without a client check';
  return checks.every(({ target }) => target.startsWith('tcp://'))
    ? ' (only a port was tried)'
    : '';
}
