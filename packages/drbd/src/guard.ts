/**
 * Plans the settings that guard a resource whose administrator has not chosen a fencing policy. With DRBD's default, a
 * primary that loses its peer keeps acknowledging writes, and the failover that follows discards them.
 */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import type { DrbdResource } from './conf.ts';
import { type DrbdGuardGaps, STANDARD_HANDLER } from './safety.ts';
import type { DrbdSetting } from './tuning.ts';

export const DRBD_GUARD_POLICY = 'resource-and-stonith';
export const DRBD_HANDLER_DIRECTORY = '/usr/lib/drbd';

/** Otherwise, DRBD 9 promotes a copy for any program that mounts it. */
const NO_AUTO_PROMOTE: DrbdSetting = { section: 'options', option: 'auto-promote', value: 'no' };

export type DrbdGuardFacts = {
  /** The cluster's name for this host, and the output of `uname -n`. */
  readonly node: string;
  readonly hostName: string;
  readonly clusterNodes: readonly string[];
  /** The major version of the kernel module. */
  readonly version: number;
  /** The path of holdfast-exec. */
  readonly launcher: string;
};

/** Returns the policy and the handlers in the syntax of this version of DRBD. */
export function drbdGuardSettings(
  version: number,
  launcher: string,
): Readonly<Record<'policy' | 'fence' | 'unfence', DrbdSetting>> {
  const isNine = version >= 9;
  const handler = (option: string, script: string): DrbdSetting => ({
    section: 'handlers',
    option,
    value: `"${launcher} ${DRBD_HANDLER_DIRECTORY}/${script}${isNine ? '.9' : ''}.sh"`,
  });
  return {
    policy: { section: isNine ? 'net' : 'disk', option: 'fencing', value: DRBD_GUARD_POLICY },
    fence: handler('fence-peer', 'crm-fence-peer'),
    unfence: handler(isNine ? 'unfence-peer' : 'after-resync-target', 'crm-unfence-peer'),
  };
}

/** Returns the settings to add, or the reason why they would not work on this host. */
export function planDrbdGuard(
  resource: DrbdResource,
  facts: DrbdGuardFacts,
): Result<readonly DrbdSetting[], string> {
  const gaps = resource.safety?.gaps;
  if (gaps === undefined || !hasPeerInCluster(resource, facts)) return ok([]);
  const obstacle = findNameObstacle(gaps.fenceHandler, facts);
  if (obstacle !== undefined) return fail(obstacle);
  const { policy } = drbdGuardSettings(facts.version, facts.launcher);
  const options = facts.version >= 9 && gaps.lacksAutoPromote ? [NO_AUTO_PROMOTE] : [];
  const handlers = planHandlers(gaps, facts);
  return ok(gaps.lacksPolicy ? [policy, ...handlers, ...options] : handlers);
}

function planHandlers(
  gaps: DrbdGuardGaps,
  { version, launcher }: DrbdGuardFacts,
): readonly DrbdSetting[] {
  const { fenceHandler } = gaps;
  const { fence, unfence } = drbdGuardSettings(version, launcher);
  // The scripts for DRBD 8.4 and 9 have no effect under the other version.
  const script = `crm-fence-peer${version >= 9 ? '.9' : ''}.sh`;
  const command = fenceHandler?.replace(STANDARD_HANDLER, script) ?? fence.value.slice(1, -1);
  const isNew = command !== fenceHandler;
  const needsUnfence = gaps.lacksUnfenceHandler || (isNew && fenceHandler !== undefined);
  return [
    ...(isNew ? [{ ...fence, value: `"${command}"` }] : []),
    ...(needsUnfence ? [besideOwnHandlers(unfence, command, gaps)] : []),
  ];
}

/** The handler cannot keep a host of another cluster from being promoted. A `floating` host has only an address. */
function hasPeerInCluster(
  { hosts, host }: DrbdResource,
  { hostName, clusterNodes }: DrbdGuardFacts,
): boolean {
  const short = (name: string): string => name.toLowerCase().replace(/\..*/, '');
  const isNode = (name: string): boolean =>
    clusterNodes.some((each) => short(each) === short(name));
  return host !== hostName || !isNode(host) || hosts.some((each) => each !== host && isNode(each));
}

/** The constraint would name no node, and thereby forbid the promoted role everywhere. */
function findNameObstacle(
  fenceHandler: string | undefined,
  { node, hostName }: DrbdGuardFacts,
): string | undefined {
  const isOwn = fenceHandler !== undefined && !STANDARD_HANDLER.test(fenceHandler);
  return isOwn || hostName.toLowerCase() === node.toLowerCase()
    ? undefined
    : `the fence-peer handler needs the host name ${hostName} to equal the node name; change it in drbd.conf, and run ${shellLine('hostnamectl', 'set-hostname', node)}`;
}

/** Both scripts need the same options. DRBD passes a handler to a shell, so the administrator's command still runs. */
function besideOwnHandlers(
  unfence: DrbdSetting,
  fenceCommand: string,
  { resyncHandler = '' }: DrbdGuardGaps,
): DrbdSetting {
  const command = /^[^;&|#]+$/.test(fenceCommand)
    ? fenceCommand.replace('crm-fence-peer', 'crm-unfence-peer')
    : unfence.value.slice(1, -1);
  const own = unfence.option === 'after-resync-target' ? resyncHandler : '';
  return { ...unfence, value: `"${command}${own === '' ? '' : `; ${own}`}"` };
}
