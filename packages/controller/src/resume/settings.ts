/** Determines whether `resume-policy` applies to this cluster. */
import type { NodeName } from '@holdfast/base';
import { type CibClusterOption, clusterOption, unpackProperties } from '@holdfast/cib';
import {
  effectiveFenceAction,
  type FenceDevice,
  fencePlanFor,
  readFencingConfig,
  withAgentKinds,
} from '@holdfast/fencing';
import { deviceMethodOf } from '../fencing/stopped-hosts.ts';
import { withImpliedUnfencing } from '../fencing/unfencing.ts';
import { type ControllerState, localNodeName } from '../state.ts';
import { hasNodeFlag, isInMaintenance } from '../view/departures.ts';
import { configuredNodeVotes } from '../view/votes.ts';
import type { ResumeSettings } from './resume-state.ts';

/** Called in every step, so the usual case is cheap. */
export function updateResumeSettings(state: ControllerState): void {
  const { resume, store, config, unfencingAgents } = state;
  const sources = [store.configuration, config, resume.agentKinds, unfencingAgents];
  if (sources.every((each, index) => each === resume.settingsSources[index])) return;
  resume.settingsSources = sources;
  resume.settings = readSettings(state);
}

/** Completes "resume-policy has no effect, because", or returns undefined if the policy applies. */
export function whyPolicyDoesNotApply(state: ControllerState): string | undefined {
  const { config, store } = state;
  if (config.names.size !== 2) return 'the cluster is not a pair';
  if (config.partitionRules.coldStartVotes < configuredNodeVotes(state))
    return 'wait_for_all is not set';
  for (const name of ['stonith-enabled', 'startup-fencing'] as const)
    if (!clusterOption(store.configuration, name)) return `${name} is false`;
  return clusterOption(store.configuration, 'no-quorum-policy') === 'ignore'
    ? 'no-quorum-policy is ignore'
    : undefined;
}

/** A wait that the user has not asked for must not keep the survivor of a pair from returning after its reboot. */
export function resumePolicyOf({
  config,
  store,
}: ControllerState): CibClusterOption<'resume-policy'> {
  const isUnset = !unpackProperties(store.configuration, undefined).has('resume-policy');
  if (isUnset && config.quorumDevice?.isWaitImplied === true) return 'safe';
  return clusterOption(store.configuration, 'resume-policy');
}

function readSettings(state: ControllerState): ResumeSettings | undefined {
  const { config, store, resume } = state;
  const self = localNodeName(state);
  const peer = [...config.names.values()].find((name) => name !== self);
  const policy = resumePolicyOf(state);
  if (policy === 'never' || peer === undefined || whyPolicyDoesNotApply(state) !== undefined)
    return undefined;
  const fencing = withAgentKinds(readFencingConfig(withImpliedUnfencing(state)), resume.agentKinds);
  const { watchdogMs } = config;
  const ownLevels = fencePlanFor(fencing, { target: self, action: 'reboot', watchdogMs });
  const isPowerFenced = ownLevels.every((level) => level.map(deviceMethodOf).includes('power'));
  const devicesOf = (target: NodeName): readonly FenceDevice[] =>
    fencePlanFor(fencing, { target, action: 'off' }).flat();
  return {
    peer,
    policy,
    isPowerFenced: isPowerFenced && ownLevels.length > 0,
    canKeepPeerOff: devicesOf(peer).every(
      (device) => effectiveFenceAction(device, 'off') === 'off',
    ),
    isTakenOut:
      isInMaintenance(state, self, true) || hasNodeFlag(store.configuration, self, 'standby'),
    powerSwitched: [self, peer].filter((name) => devicesOf(name).some(mayCutPower)),
  };
}

function mayCutPower(device: FenceDevice): boolean {
  return deviceMethodOf(device) === 'power' || device.cuts === 'unknown';
}
