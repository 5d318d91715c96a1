/** Judges an event by comparing the pair's clients with the control's. */

/** The pair may lose this much more than a control that loses anything. */
const MARGIN_MS = 5000;
/** The additional loss that is allowed for the one move after a shared cause. */
const MOVE_MS = 15_000;

export type Cause =
  /** The event is no reason to move anything. */
  | 'routine'
  /** The check fails, and would fail on either node. */
  | 'shared'
  /** The application has failed on its node, and a restart or a move repairs it. */
  | 'local'
  /** An administrator takes the hosts out of service in turn. */
  | 'maintenance';

export type Comparison = {
  readonly service: string;
  /** The event is aimed at this service. The others are bystanders. */
  readonly isTarget: boolean;
  readonly controlMs: number;
  readonly pairMs: number;
  readonly moves: number;
  /** The clients are being served at the end, without a repair. */
  readonly isControlServed: boolean;
  readonly isPairServed: boolean;
};

export type Outcome = {
  readonly cause: Cause;
  readonly services: readonly Comparison[];
  /** The longest loss of a target, including its own stop and start. */
  readonly limitMs?: number | undefined;
  readonly lostOrders: readonly string[];
  readonly bans: readonly string[];
  readonly fencings: number;
};

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Returns the reasons why the row fails, or an empty list. */
export function objectionsTo(outcome: Outcome): readonly string[] {
  const { cause, services, lostOrders, bans, fencings } = outcome;
  return [
    ...services.flatMap((each) => objectionsToService(each, outcome)),
    ...(lostOrders.length > 0 ? [`${lostOrders.length} orders are lost: ${lostOrders[0]}`] : []),
    ...bans.map((ban) => `${ban} stays banned`),
    ...(fencings > 0 && cause !== 'maintenance' ? ['a node was fenced'] : []),
  ];
}

function objectionsToService(each: Comparison, { cause, limitMs }: Outcome): readonly string[] {
  const allowedMs = allowedLossMs(each, cause);
  const objections: readonly (readonly [boolean, string])[] = [
    [!each.isPairServed, 'is not served again'],
    // Otherwise a broken control would excuse any loss.
    [!each.isControlServed && !(each.isTarget && cause === 'local'), 'stays down on the control'],
    [each.pairMs > allowedMs, `lost ${seconds(each.pairMs)}, control ${seconds(each.controlMs)}`],
    [each.moves > allowedMoves(each, cause), `moved ${each.moves} times`],
    [
      each.isTarget && each.pairMs > (limitMs ?? Infinity),
      `lost ${seconds(each.pairMs)}, limit ${seconds(limitMs ?? 0)}`,
    ],
  ];
  return objections.filter(([applies]) => applies).map(([, text]) => `${each.service} ${text}`);
}

function allowedLossMs({ isTarget, controlMs, moves }: Comparison, cause: Cause): number {
  const moveMs = isTarget && cause === 'shared' && moves > 0 ? MOVE_MS : 0;
  return moveMs + (controlMs === 0 ? 0 : controlMs + MARGIN_MS);
}

function allowedMoves({ isTarget }: Comparison, cause: Cause): number {
  if (cause === 'maintenance') return Infinity;
  return isTarget && cause !== 'routine' ? 1 : 0;
}

/** Returns each `RESOURCE on NODE` that a fail count or a constraint excludes, from the XML output of `crm_mon`. */
export function bansIn(xml: string): readonly string[] {
  const bans: string[] = [];
  let node = '';
  for (const [tag, name] of xml.matchAll(/<(node|resource_history|ban) [^>]*>/g)) {
    const value = (key: string): string => new RegExp(` ${key}="([^"]*)"`).exec(tag)?.[1] ?? '';
    const count = (key: string): number => parseInt(value(key).replace('INFINITY', '1000000'), 10);
    if (name === 'node') node = value('name');
    else if (name === 'ban') bans.push(`${value('resource')} on ${value('node')}`);
    else if (count('fail-count') >= count('migration-threshold'))
      bans.push(`${value('id')} on ${node}`);
  }
  return bans;
}
