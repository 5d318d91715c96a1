/**
 * Checks the responses that a node accepts as evidence of a power loss. Most such evidence is true even if it is
 * unfounded, so a comparison with the state of the hardware seldom reveals a missing safeguard.
 */
import { DEFAULT_DISCHARGE_MS, type NodeName } from '@holdfast/base';
import { FENCE_DEVICE_STATUS_EXIT } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import { powerEvidence, silentSince } from '@holdfast/power-monitor';
import type { World } from '@holdfast/world';
import { fencingLevels } from '../../cluster/fencing.ts';
import { type ClusterDesign, isFencedByWatchdog } from '../../scenario/scenario.ts';
import { clockOf, type EndedRun as Reading, watchDeviceRuns } from './device-runs.ts';

const { on: ON, off: OFF } = FENCE_DEVICE_STATUS_EXIT;
const FRESH_MS = 1000;
const RECHECK_MS = 1000;
const RESPONSE_MS_MAX = 5000;

type Path = {
  /** The last report of "on" while the target was responding. */
  baseline?: Reading;
  /** The first query since then that has failed, and the first that has reported "off". */
  failure?: Reading | undefined;
  denial?: Reading | undefined;
  latest?: Reading;
  /** The last report of "on". The own plug is queried separately for each silent peer, so an earlier one may count. */
  latestOn?: Reading;
  /** The first of the consecutive reports of "off" while the target was responding. */
  wrongSince?: number | undefined;
};
type Silence = { readonly since: number; readonly now: number; readonly baselineAgeMsMax: number };
type Level = NonNullable<ReturnType<typeof powerEvidence>>;

function isFresh({ sentAt, endedAt }: Reading, { since, now }: Silence): boolean {
  return sentAt >= since && now - endedAt <= FRESH_MS && endedAt - sentAt <= RESPONSE_MS_MAX;
}

function drainsMs({ holdUpMs }: ClusterDesign): number {
  return holdUpMs === undefined ? 0 : DEFAULT_DISCHARGE_MS;
}

function hasNoLoad({ output }: Reading): boolean {
  return /^Watts: 0$/m.test(output);
}

function uptimeOf({ output }: Reading): number {
  return Number(/^Uptime: (\d+)/m.exec(output)?.[1]);
}

/** Returns the reason why the device's responses are not evidence. `own` is the path of the observer's own plug. */
function objectionTo(path: Path, own: Path | undefined, silence: Silence): string | undefined {
  const { baseline, failure, denial, latest } = path;
  if (baseline === undefined || silence.since - baseline.endedAt > silence.baselineAgeMsMax)
    return 'has not reported power recently';
  if ([failure, denial].some((each) => each !== undefined && each.endedAt < silence.since))
    return 'failed or reported "off" while that node was responding';
  if (latest === undefined || !isFresh(latest, silence)) return 'has given no fresh response';
  if (latest.code !== OFF && !hasNoLoad(latest)) return 'reports power';
  if (
    Number.isNaN(uptimeOf(baseline)) ? failure !== undefined : uptimeOf(latest) < uptimeOf(baseline)
  )
    return 'may have restarted';
  return own && objectionToOwnPlug(own, latest, silence);
}

function objectionToOwnPlug(own: Path, latest: Reading, silence: Silence): string | undefined {
  if (own.latestOn === undefined || !isFresh(own.latestOn, silence))
    return 'has not reported the own plug as on';
  return latest.code === ON && hasNoLoad(own.latestOn)
    ? 'reports no power for the own plug either'
    : undefined;
}

class ReadingChecker {
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  readonly #paths = new WeakMap<NodeMachine, Map<string, Path>>();

  constructor(world: World, cluster: ClusterDesign) {
    this.#world = world;
    this.#cluster = cluster;
  }

  onQuery(reading: Reading): void {
    const { machine, device, target, code } = reading;
    if (reading.incarnation !== machine.power.peers.get(target)?.incarnation) return;
    const path = this.#pathOf(machine, device, target);
    const isSilent = silentSince(machine.power, target) !== undefined;
    if (code !== ON && code !== OFF) {
      path.failure ??= reading;
      path.wrongSince = undefined;
      return;
    }
    path.latest = reading;
    if (code === ON) path.latestOn = reading;
    // The fencer may have switched off one of two supplies.
    if (code === OFF && !machine.power.fenceTargets.includes(target)) path.denial ??= reading;
    this.#checkDistrust(path, reading, isSilent);
    if (code === ON && !isSilent)
      Object.assign(path, { baseline: reading, failure: undefined, denial: undefined });
  }

  checkEvidence(node: string, machine: NodeMachine, target: NodeName): void {
    const { power } = machine;
    const now = clockOf(this.#world, node);
    const [level, since] = [powerEvidence(power, target, now), silentSince(power, target)];
    if (level === undefined || since === undefined) return;
    if (power.config.powerQueries !== 'evidence')
      this.#world.report(
        'false-evidence',
        `${node} uses evidence although fence-evidence is false`,
      );
    const ownDevices = this.#usableDevices(machine);
    for (const { device, key, kind } of level.paths) {
      const { id } = device;
      const own = ownDevices.includes(id) ? this.#pathOf(machine, id, power.self) : undefined;
      const silence = { since, now, baselineAgeMsMax: kind === 'plugin' ? 20_000 : 70_000 };
      const why = [...power.records.distrusted, ...power.records.unloaded].includes(key)
        ? 'is distrusted'
        : objectionTo(this.#pathOf(machine, id, target), own, silence);
      if (why !== undefined)
        this.#world.report(
          'false-evidence',
          `${node} concludes that ${target} has no power, but ${id} ${why}`,
        );
    }
  }

  /** The membership timeouts may end only if verified plugins show that every silent member has lost power. */
  checkExclusion(node: string, { power }: NodeMachine): void {
    const { fenceAgents = 'plugin' } = this.#cluster;
    const isVerified = (level: Level | undefined): boolean =>
      level !== undefined && power.records.verified.includes(level.key);
    const isAllowed =
      fenceAgents === 'plugin' &&
      !isFencedByWatchdog(this.#cluster) &&
      power.peers
        .values()
        .filter(({ id, isMember }) => isMember && power.silences.has(id))
        .every(({ name }) => isVerified(powerEvidence(power, name, clockOf(this.#world, node))));
    if (!isAllowed)
      this.#world.report(
        'false-evidence',
        `${node} ends the membership timeouts without verified evidence`,
      );
  }

  /** A device that keeps reporting a responding node as off must be distrusted. */
  #checkDistrust(path: Path, reading: Reading, isSilent: boolean): void {
    if (this.#cluster.hasWrongReports !== true) return;
    const { node, machine, device, target, code, sentAt, endedAt } = reading;
    const { peers, records, fenceTargets } = machine.power;
    const isWrong = code === OFF && !isSilent && fenceTargets.length === 0;
    path.wrongSince = isWrong ? (path.wrongSince ?? endedAt) : undefined;
    const key = peers.get(target)?.paths.find((each) => each.device.id === device)?.key;
    const isProven = sentAt >= (path.wrongSince ?? Infinity) + drainsMs(this.#cluster) + RECHECK_MS;
    if (isProven && key !== undefined && !records.distrusted.includes(key))
      this.#world.report(
        'false-evidence',
        `${node} still trusts ${device}, which reports ${target} as off`,
      );
  }

  /** Returns the devices that can fence the observer itself. */
  #usableDevices({ power: { self, config } }: NodeMachine): readonly string[] {
    return fencingLevels(this.#cluster, self)
      .map((level) => level.map(({ id }) => id))
      .filter((ids) => ids.every((id) => config.devices.some((each) => each.id === id)))
      .flat();
  }

  #pathOf(machine: NodeMachine, device: string, target: NodeName): Path {
    return this.#paths
      .getOrInsertComputed(machine, () => new Map())
      .getOrInsert(`${device} ${machine.power.peers.get(target)?.incarnation ?? target}`, {});
  }
}

/** Reports `false-evidence`. */
export function watchPowerReadings(world: World, cluster: ClusterDesign): void {
  const checker = new ReadingChecker(world, cluster);
  watchDeviceRuns(world, {
    onEnd: (run) => {
      if (run.isPowerQuery === true) checker.onQuery(run);
    },
  });
  world.on('stepped', ({ node, machine }) => {
    if (machine.power.silences.size === 0) return;
    for (const target of machine.power.peers.keys()) checker.checkEvidence(node, machine, target);
    const isReordered = machine.fencer.jobs.values().some(({ order }) => order.preferredDevices);
    if (isReordered && machine.power.records.verified.length === 0)
      world.report('false-evidence', `${node} prefers a level that no drill has verified`);
  });
  world.on('effect', ({ node, effect }) => {
    const machine = effect.kind === 'exclude-peer' ? world.host(node).daemon?.node : undefined;
    if (machine !== undefined) checker.checkExclusion(node, machine);
  });
}
