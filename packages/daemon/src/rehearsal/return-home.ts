/** Returns the services to the nodes on which they ran before the rehearsal. */
import { errorMessage, wallClockNow } from '@holdfast/base';
import type { RehearsalContext } from './context.ts';
import { displaced, type Placement, placementOf, resourceList } from './placement.ts';
import { Supervisor, WaitExpired } from './supervisor.ts';

/** With one of these causes, a ban would stop a service that could not start on its original node. */
const BLOCKING: ReadonlySet<string> = new Set([
  ...['node-unclean', 'maintenance', 'unmanaged', 'constraint', 'fail-count', 'placement'],
  ...[
    'agent-missing',
    'secret-missing',
    'agent-warning',
    'not-promotable',
    'safe-mode',
    'scheduler',
  ],
]);

/** The time in which the DC starts to act on a change. */
const REACTION_MS = 1000;

const ATTEMPTS_MAX = 3;

type ReturnOptions = {
  /** Set if clients cannot use the services where they are. A start is then tried despite a preflight finding. */
  readonly isUrgent?: boolean;
  /** Is awaited right before the move begins. */
  readonly onDeparture?: () => Promise<void>;
  /** Gets the time at which the move began. */
  readonly onArrival?: (startedAt: number) => Promise<void>;
};

export async function returnHome(
  context: RehearsalContext,
  supervisor: Supervisor,
  { isUrgent = false, onDeparture, onArrival }: ReturnOptions,
): Promise<void> {
  const { homes, timeoutMs } = context.record();
  await supervisor.until(() => obstacleToReturn(context, isUrgent));
  supervisor.expectedRunning = [];
  const { placements, nodes } = context.situation();
  const away = displaced(homes, placements);
  if (away.length > 0) await context.report(`moving ${resourceList(away)} back`);
  const bans = away.flatMap((home) =>
    nodes.filter((node) => !home.nodes.includes(node)).map((node) => ({ ...home, node })),
  );
  await onDeparture?.();
  await context.setBans(bans, timeoutMs);
  const startedAt = context.now();
  await supervisor.untilPlaced((now) => displaced(homes, now));
  await onArrival?.(startedAt);
  await supervisor.untilIdle();
  await context.setBans([], 0);
}

function awayFromHome({ record, situation }: RehearsalContext): readonly Placement[] {
  return displaced(record().homes, situation().placements);
}

async function obstacleToReturn(
  context: RehearsalContext,
  isUrgent: boolean,
): Promise<string | undefined> {
  const { placements, available, handoverObstacle } = context.situation();
  const away = awayFromHome(context);
  const absent = away.flatMap(({ nodes }) => nodes).find((node) => !available.includes(node));
  if (absent !== undefined) return `${absent} is unavailable`;
  if (!context.isIdle()) return 'the cluster has not settled';
  const hosts = away.flatMap((home) =>
    placementOf(placements, home).nodes.filter((node) => !home.nodes.includes(node)),
  );
  if (hosts.length === 0) return undefined;
  if (handoverObstacle !== undefined && !isUrgent) return handoverObstacle;
  const { state, causes, isCurrent } = await context.readiness();
  if (!isCurrent || state === 'unknown') return 'the readiness is unknown';
  return causes.find(
    ({ code, nodes }) =>
      (BLOCKING.has(code) || (code === 'preflight' && !isUrgent)) &&
      nodes.some((node) => hosts.includes(node)),
  )?.text;
}

/** Ends a failed rehearsal. The bans are lifted first, because a service may be down until then. */
export async function abandonRehearsal(
  original: RehearsalContext,
  reason: string,
  isUrgent = false,
): Promise<void> {
  const context = { ...original, isCanceled: () => false };
  const { result, changedAtMs, timeoutMs } = context.record();
  if (result?.isGood === true) return;
  const text = result?.text ?? reason;
  await Promise.all([liftBans(context), result !== null || context.conclude(false, text)]);
  try {
    // After a long blackout, the time that was chosen for an outage has passed.
    if (wallClockNow() - changedAtMs > 2 * timeoutMs) throw new Error('too much time has passed');
    await returnWithRetries(context, isUrgent);
    await context.report('the services have been restored');
  } catch (cause) {
    await liftBans(context);
    const away = awayFromHome(context);
    if (away.length > 0)
      await context.conclude(
        false,
        `${text}; ${resourceList(away)} could not be moved back: ${errorMessage(cause)}`,
      );
  }
}

async function returnWithRetries(context: RehearsalContext, isUrgent: boolean): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    await untilRecovered(context);
    // A service that keeps failing on the standby must not stop its own return.
    const homes = awayFromHome(context).flatMap(({ nodes }) => nodes);
    try {
      await returnHome(context, new Supervisor(context, homes), { isUrgent });
      return;
    } catch (cause) {
      if (cause instanceof WaitExpired || attempt === ATTEMPTS_MAX) throw cause;
      await liftBans(context);
    }
  }
}

/** Waits for the fencing and the recovery that the failure has caused. */
async function untilRecovered({ now, sleep, isIdle, record }: RehearsalContext): Promise<void> {
  const until = now() + record().timeoutMs;
  do await sleep(REACTION_MS);
  while (!isIdle() && now() < until);
}

/** Retries for as long as this node leads the rehearsal, because a change requires quorum. */
async function liftBans(context: RehearsalContext): Promise<void> {
  for (;;) {
    try {
      await context.setBans([], 0);
      return;
    } catch {
      await context.sleep(REACTION_MS);
    }
  }
}
