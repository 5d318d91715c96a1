/**
 * Determines from drbd.conf whether a failover can lose acknowledged writes.
 *
 * To prevent such a loss, two conditions must hold. While the nodes are connected, a write must be acknowledged only
 * when the peer has it on disk. After a disconnection, no write may be acknowledged until the peer can no longer be
 * promoted.
 */
import { findOption, type Statement } from './dump.ts';

export type DrbdNotice = { readonly code: string; readonly message: string };

export type DrbdSafety = {
  /** The settings that can lose writes, each with its fix. */
  readonly risks: readonly string[];
  /** Settings that lose no data, but prevent a failover. */
  readonly notices: readonly DrbdNotice[];
  /** Before a primary writes alone, its fence-peer handler records that in the cluster's configuration. */
  readonly hasConstraintHandler?: boolean;
  /** A setting with which DRBD itself discards writes after a split brain. */
  readonly discardSetting?: string;
  /** Present if fencing is needed, and the administrator has left a part of it unset, or has named a script that cannot work. */
  readonly gaps?: DrbdGuardGaps;
};

export type DrbdGuardGaps = {
  readonly lacksPolicy: boolean;
  readonly lacksUnfenceHandler: boolean;
  readonly lacksAutoPromote: boolean;
  /** Whether the policy and its handler already work, so that only the unfence handler is missing. */
  readonly isWorking: boolean;
  /** Whether the resource is guarded once the gaps are filled. */
  readonly isOnlyRisk: boolean;
  /** The commands that are configured for `fence-peer` and `after-resync-target`. */
  readonly fenceHandler: string | undefined;
  readonly resyncHandler: string | undefined;
};

export type DrbdSettings = {
  readonly resource: readonly Statement[];
  readonly common: readonly Statement[];
  /** The number of hosts, including diskless hosts, which count toward quorum. */
  readonly hostCount: number;
  /** The major version of the kernel module, if it is known. */
  readonly version: number | undefined;
};

type Lookup = (option: string) => string | undefined;

export const STANDARD_HANDLER = /\bcrm-(?:un)?fence-peer(\.9)?\.sh\b/;

export function assessSafety(settings: DrbdSettings): DrbdSafety {
  const { resource, common, hostCount, version } = settings;
  const isConnection = ({ words }: Statement): boolean =>
    words[0]?.startsWith('connection') === true;
  const shared = resource.filter((each) => !isConnection(each));
  const option: Lookup = (name) => findOption(shared, name) ?? findOption(common, name);
  const explicit = resource.filter(isConnection).map(
    ({ block }): Lookup =>
      (name) =>
        findOption(block, name) ?? option(name),
  );
  const connections = explicit.length > 0 ? explicit : [option];

  const hasQuorum = isMajority(option('quorum'), hostCount);
  const risks = connections.flatMap((connection) => [
    ...replicationRisks(connection),
    ...(hasQuorum ? [] : fencingRisks(connection, settings)),
  ]);
  const notices = [
    ...quorumNotices(option('quorum'), hostCount),
    ...connections.slice(0, 1).flatMap((each) => handlerNotices(each, version, hasQuorum)),
  ];
  const hasConstraintHandler = connections.every(
    (each) =>
      fencingRisks(each, settings).length === 0 && STANDARD_HANDLER.test(each('fence-peer') ?? ''),
  );
  const [discardSetting] = connections.flatMap(discardSettings);
  const gaps = findGaps((name) => findOption([...resource, ...common], name), hasQuorum, version);
  return {
    risks: [...new Set(risks)],
    notices,
    hasConstraintHandler,
    ...(discardSetting !== undefined && { discardSetting }),
    ...(gaps !== undefined && { gaps }),
  };
}

/** A value counts as chosen even if only one connection or host has it. */
function findGaps(
  option: Lookup,
  hasQuorum: boolean,
  version: number | undefined,
): DrbdGuardGaps | undefined {
  const policy = option('fencing');
  if (policy === 'dont-care' || (policy === undefined && hasQuorum)) return undefined;
  const [fenceHandler, resyncHandler] = [option('fence-peer'), option('after-resync-target')];
  const isActive = policy !== undefined && fenceHandler !== undefined;
  const lacksUnfenceHandler = needsUnfenceHandler(option, isActive);
  const isWorking = isActive && handlerMismatch(option, 'fence-peer', version).length === 0;
  if (isWorking && !lacksUnfenceHandler) return undefined;
  return {
    ...{ isWorking, lacksUnfenceHandler, fenceHandler, resyncHandler },
    lacksPolicy: policy === undefined,
    lacksAutoPromote: option('auto-promote') === undefined,
    isOnlyRisk: policy !== 'resource-only' && replicationRisks(option).length === 0,
  };
}

/** Beside a fence-peer handler that is already in use, any script may be the one that removes the constraint. */
function needsUnfenceHandler(option: Lookup, isActive: boolean): boolean {
  return (
    STANDARD_HANDLER.test(option('fence-peer') ?? 'crm-fence-peer.sh') &&
    option('unfence-peer') === undefined &&
    !(isActive ? /./ : /unfence/).test(option('after-resync-target') ?? '')
  );
}

/** The other policies disconnect, or defer to `after-sb-0pri`. */
function discardSettings(option: Lookup): readonly string[] {
  return ['after-sb-0pri', 'after-sb-1pri']
    .map((name) => `${name} ${option(name) ?? ''}`)
    .filter((setting) => / discard-(?!zero-changes)/.test(setting));
}

function replicationRisks(option: Lookup): readonly string[] {
  const protocol = option('protocol')?.toUpperCase() ?? 'C';
  const congestion = option('on-congestion') ?? 'block';
  return [
    ...(protocol === 'C'
      ? []
      : [
          `set "protocol C" instead of ${protocol}, which acknowledges writes before the peer has stored them`,
        ]),
    ...(congestion === 'block'
      ? []
      : [`remove "on-congestion ${congestion}", which suspends replication under load`]),
  ];
}

function isMajority(quorum: string | undefined, hostCount: number): boolean {
  return quorum === 'majority' || quorum === 'all' || Number(quorum) > hostCount / 2;
}

function fencingRisks(option: Lookup, { hostCount, version }: DrbdSettings): readonly string[] {
  const quorum = option('quorum') ?? 'off';
  if (option('fencing') !== 'resource-and-stonith') {
    const fix = 'set "fencing resource-and-stonith" and a fence-peer handler';
    if (quorum === 'off') return [fix];
    return [
      `${fix}, or "quorum majority" ("quorum ${quorum}" of ${hostCount} hosts lets both sides of a split write)`,
    ];
  }
  if ((option('fence-peer') ?? '').trim() === '')
    return ['add a fence-peer handler, which "fencing resource-and-stonith" requires'];
  return handlerMismatch(option, 'fence-peer', version);
}

/**
 * Reports a handler script that does not match the DRBD version. The scripts for DRBD 8.4 and 9 have no effect under
 * the other version.
 */
function handlerMismatch(
  option: Lookup,
  handler: string,
  version: number | undefined,
): readonly string[] {
  const [script, suffix] = STANDARD_HANDLER.exec(option(handler) ?? '') ?? [];
  if (script === undefined || version === undefined || version >= 9 === (suffix !== undefined))
    return [];
  const right = script.replace(/(\.9)?\.sh$/, version >= 9 ? '.9.sh' : '.sh');
  return [`use ${right} as the ${handler} handler (${script} does not work with DRBD ${version})`];
}

function handlerNotices(
  option: Lookup,
  version: number | undefined,
  hasQuorum: boolean,
): readonly DrbdNotice[] {
  const isFencing = (option('fencing') ?? 'dont-care') !== 'dont-care';
  if (!isFencing || !STANDARD_HANDLER.test(option('fence-peer') ?? '')) return [];
  const unfence = ['unfence-peer', 'after-resync-target'].filter(
    (name) => option(name) !== undefined,
  );
  const problems = [
    ...(hasQuorum ? handlerMismatch(option, 'fence-peer', version) : []),
    ...unfence.flatMap((name) => handlerMismatch(option, name, version)),
    ...(unfence.length > 0
      ? []
      : [
          'add an unfence handler, or the constraint that the fence-peer handler creates will block the next failover',
        ]),
  ];
  return problems.length === 0
    ? []
    : [{ code: 'handlers', message: `in drbd.conf, ${problems.join('; ')}` }];
}

function quorumNotices(quorum: string | undefined, hostCount: number): readonly DrbdNotice[] {
  if (!isMajority(quorum, hostCount)) return [];
  if (hostCount > 2 && quorum !== 'all' && !(Number(quorum) >= hostCount)) return [];
  const message = `with "quorum ${quorum ?? ''}" and ${hostCount} hosts, DRBD will lose quorum if one host fails; use "quorum majority" with a third host, which can be diskless, or use fencing instead`;
  return [{ code: 'quorum-needs-all-hosts', message }];
}
