/** Keeps the monitored nodes and their paths in line with the membership and the configuration. */
import type { NodeName } from '@holdfast/base';
import {
  deviceKnowsTarget,
  type DeviceLevel,
  type FenceDevice,
  fenceDeviceParametersFor,
  fenceLevelsFor,
  fencePlanFor,
  type FencingConfig,
  isWatchdogFenceDevice,
  powerQueryKindOf,
  proofKindOf,
  machineSuffix,
} from '@holdfast/fencing';
import { newPairing } from './neighbor/state.ts';
import type { PowerMember } from './protocol.ts';
import { levelKey, pathKey } from './records.ts';
import type { PowerLevel, PowerPath, PowerPeer, StepContext } from './state.ts';

/** The number of members that query the devices of one node. More would exhaust the login sessions of a BMC. */
const OBSERVERS_MAX = 2;

/** Applies a new view. A new incarnation of a node has no baselines. */
export function updateMembers({ state }: StepContext, members: readonly PowerMember[]): void {
  state.members = members;
  for (const peer of state.peers.values()) {
    peer.isMember = false;
    const isRenamed = members.some(({ id, name }) => id === peer.id && name !== peer.name);
    if (isRenamed) state.peers.delete(peer.name);
  }
  for (const member of members) {
    const known = state.peers.get(member.name);
    if (known?.incarnation === member.incarnation) known.isMember = true;
    else if (member.name !== state.self) {
      const unplanned = { levels: [], paths: [], ownPaths: [], hasWatchdogLevel: false };
      state.peers.set(member.name, {
        ...member,
        ...unplanned,
        isMember: true,
        isQueried: false,
        pairing: newPairing(),
      });
    }
  }
}

/** Derives the paths of every peer from the configuration. A path whose device is unchanged keeps its state. */
export function planPeers({ state }: StepContext): void {
  const { config, self, members, records } = state;
  const ownDevices = planOf(config, self).flat();
  for (const peer of state.peers.values()) {
    const plan = planOf(config, peer.name);
    peer.paths = pathsOf(config, plan.flat(), peer.name, peer.paths);
    const shared = ownDevices.filter((own) => peer.paths.some(({ device }) => device === own));
    peer.ownPaths = pathsOf(config, shared, self, peer.ownPaths);
    peer.levels = levelsOf(config, plan, peer.name, peer.paths);
    peer.hasWatchdogLevel = plan.flat().some(isWatchdogFenceDevice);
    if (!peer.isMember) continue;
    const observers = members.filter(({ name }) => name !== peer.name).slice(0, OBSERVERS_MAX);
    peer.isQueried =
      observers.some(({ name }) => name === self) ||
      peer.levels.some(({ key }) => records.verified.includes(key));
  }
}

/** Returns the levels of a node that can be queried, without any state. */
export function configuredLevels(config: FencingConfig, target: NodeName): readonly PowerLevel[] {
  const plan = planOf(config, target);
  return levelsOf(config, plan, target, pathsOf(config, plan.flat(), target, []));
}

function planOf(config: FencingConfig, target: NodeName): readonly DeviceLevel[] {
  const { powerQueries = 'none' } = config;
  return powerQueries === 'none' ? [] : fencePlanFor(config, { target, action: 'off' });
}

/** Omits a device that is not configured for specific nodes, because its status may describe another machine. */
function pathsOf(
  config: FencingConfig,
  devices: readonly FenceDevice[],
  target: NodeName,
  before: readonly PowerPath[],
): readonly PowerPath[] {
  const hasTopology = fenceLevelsFor(config, target).length > 0;
  return [...new Set(devices)].flatMap((device): PowerPath[] => {
    const kind = powerQueryKindOf(device);
    if (kind === undefined || !(hasTopology || deviceKnowsTarget(device, target) === 'yes'))
      return [];
    const key = pathKey(device, target);
    const known = before.find((path) => path.key === key && path.device.id === device.id);
    const input = fenceDeviceParametersFor(device, target);
    return [{ ...NEW_PATH, ...known, device, target, kind, input, key }];
  });
}

const NEW_PATH = {
  baseline: undefined,
  doubtedAt: undefined,
  misreport: undefined,
  hasLoadVanished: false,
  excusedUntil: 0,
  latest: undefined,
  failures: 0,
  failure: undefined,
  query: undefined,
  lastSentAt: undefined,
} as const;

function levelsOf(
  config: FencingConfig,
  plan: readonly DeviceLevel[],
  target: NodeName,
  all: readonly PowerPath[],
): readonly PowerLevel[] {
  return plan.flatMap((level) => {
    const switches = level.filter((device) => proofKindOf(device) !== 'condition');
    const paths = all.filter(({ device }) => switches.includes(device));
    if (paths.length < new Set(switches).size) return [];
    const key = levelKey(
      target,
      paths.map((path) => path.key + machineSuffix(config, target)),
    );
    return [{ devices: level.map(({ id }) => id), paths, key }];
  });
}

/** Watches all peers if any has a path, because the silence of one peer affects what may be done about another. */
export function updateWatchedPeers({ state, effects }: StepContext): void {
  const all: readonly PowerPeer[] = [...state.peers.values()];
  const peers = all.some(({ paths }) => paths.length > 0) ? all.map(({ id }) => id) : [];
  if (peers.join() === state.watched.join()) return;
  state.watched = peers;
  effects.push({ kind: 'watch-peers', peers });
}
