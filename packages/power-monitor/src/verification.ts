/**
 * Decides which devices are trusted. A fencing level is verified if, in a drill, its node responded until the last "off"
 * command, was silent when the level confirmed that it was off, and then returned with another boot ID.
 */
import { type Instant, type NodeName, note } from '@holdfast/base';
import { type FencingConfig, powerQueryKindOf } from '@holdfast/fencing';
import { configuredLevels } from './peers.ts';
import type { PowerMember, PowerMonitorInput } from './protocol.ts';
import { formatPowerRecords, NO_POWER_RECORDS, type PowerRecords } from './records.ts';
import type { PowerLevel, PowerMonitorState, PowerPath, StepContext } from './state.ts';

/** The longest time for which a running node is not heard from. */
const QUIET_MS_MAX = 500;

export const SURVIVAL_ADVICE =
  'check pcmk_host_map, and that the fencing level covers every power supply; if the supply outlasts discharge_time, increase it and repeat the drill at once';

export function onDrillConfirmed(
  turn: StepContext,
  { target, devices, offAt }: PowerMonitorInput & { kind: 'drill-confirmed' },
): void {
  const { peers, silences, pending } = turn.state;
  const peer = peers.get(target);
  const level = peer?.levels.find((each) => each.devices.join() === devices.join());
  if (peer === undefined || level === undefined) return;
  const silence = silences.get(peer.id);
  if (silence === undefined) {
    const text = rejectLevel(turn, target, level, 'kept responding');
    for (const { device } of level.paths)
      turn.effects.push({
        kind: 'path-finding',
        target,
        device: device.id,
        verdict: 'survived',
        text,
      });
  } else if (peer.bootId !== undefined && silence.since > offAt - QUIET_MS_MAX)
    pending.set(target, { level, bootId: peer.bootId });
}

/** Completes the verifications of the nodes that have returned. */
export function checkReturnedMembers(turn: StepContext, members: readonly PowerMember[]): void {
  const { state, effects } = turn;
  for (const { name, bootId } of members) {
    const drill = state.pending.get(name);
    state.pending.delete(name);
    if (drill === undefined || bootId === undefined) continue;
    const { level } = drill;
    if (bootId === drill.bootId) {
      rejectLevel(turn, name, level, 'did not reboot');
      continue;
    }
    settleUnloadedMeters(turn, level.paths, 'unmetered');
    const { verified, distrusted } = state.records;
    storeRecords(turn, {
      verified: [...verified.filter((key) => key !== level.key), level.key],
      distrusted: distrusted.filter((key) => level.paths.every((path) => path.key !== key)),
    });
    const text = `verified that ${deviceNames(level)} can cut the power of ${name}`;
    effects.push(note('notice', 'power-path-verified', text, { node: name }));
  }
}

/** Returns the logged message. */
function rejectLevel(turn: StepContext, target: NodeName, level: PowerLevel, what: string): string {
  const { verified } = turn.state.records;
  storeRecords(turn, { verified: verified.filter((key) => key !== level.key) });
  const text = `${target} ${what} after it was switched off with ${deviceNames(level)}; ${SURVIVAL_ADVICE}`;
  turn.effects.push(note('error', 'power-path-verified', text, { node: target }));
  return text;
}

export function recordMisreport(turn: StepContext, path: PowerPath): void {
  const list = path.misreport === 'off' ? 'distrusted' : 'unloaded';
  const keys = turn.state.records[list];
  if (!keys.includes(path.key)) storeRecords(turn, { [list]: [...keys, path.key] });
  turn.effects.push(note('error', 'power-misreported', misreportText(path), { node: path.target }));
}

/**
 * Records that the paths do supply their node, and moves those that have shown 0 W to `list`. Only a drill shows that
 * 0 W is harmless. After a load, the next 0 W may be another moved cord.
 */
export function settleUnloadedMeters(
  turn: StepContext,
  paths: readonly PowerPath[],
  list: 'erratic' | 'unmetered',
): void {
  const { records } = turn.state;
  const settled = paths.flatMap(({ key, hasLoadVanished }) =>
    hasLoadVanished || records.unloaded.includes(key) ? key : [],
  );
  if (settled.length === 0) return;
  storeRecords(turn, {
    unloaded: records.unloaded.filter((key) => !settled.includes(key)),
    [list]: [...new Set([...records[list], ...settled])],
  });
}

/** Forgets the peer. A drill shows that its outlets supply it, whichever member has run the drill. */
export function onPeerDown(
  turn: StepContext,
  { target, drilled = [] }: PowerMonitorInput & { kind: 'down' },
): void {
  const paths = turn.state.peers.get(target)?.paths ?? [];
  const proven = paths.filter(({ device }) => drilled.includes(device.id));
  settleUnloadedMeters(turn, proven, 'unmetered');
  turn.state.peers.delete(target);
}

/** Returns the time of a silent peer's last datagram, or undefined if the peer is not known to be silent. */
export function silentSince(
  { peers, silences }: PowerMonitorState,
  target: NodeName,
): Instant | undefined {
  const peer = peers.get(target);
  return peer && silences.get(peer.id)?.since;
}

/** Returns true if the target is a responding member, and the device is in a level that a drill can verify. */
export function isPeerResponding(
  { peers, silences }: PowerMonitorState,
  target: NodeName,
  device: string,
): boolean {
  const peer = peers.get(target);
  if (peer?.isMember !== true || silences.has(peer.id)) return false;
  return peer.levels.some(({ devices }) => devices.includes(device));
}

/** Returns the devices that have shown no power for the running target, even if only once or with an explanation. */
export function doubtedDevices(
  { peers, silences, records }: PowerMonitorState,
  target: NodeName,
): readonly string[] {
  const peer = peers.get(target);
  if (peer === undefined) return [];
  const heardAt = silences.get(peer.id)?.since ?? Infinity;
  const isDoubted = ({ key, doubtedAt }: PowerPath): boolean =>
    records.distrusted.includes(key) ||
    (doubtedAt ?? Infinity) < heardAt ||
    records.unloaded.includes(key);
  return peer.paths.filter(isDoubted).map(({ device }) => device.id);
}

export function misreportText({
  device,
  target,
  misreport,
}: Pick<PowerPath, 'device' | 'target'> & Partial<Pick<PowerPath, 'misreport'>>): string {
  const map = device.parameters['pcmk_host_map'];
  const setting = map === undefined ? 'its parameters' : `pcmk_host_map="${map}"`;
  if (misreport === 'no-load')
    return `${device.id} measures 0 W for ${target}, which is running, so it cannot confirm fencing until it shows a load or passes a drill; check ${setting} and the cabling, then run crm fence drill ${target} --really`;
  const option = powerQueryKindOf(device) === undefined ? '' : ' --really';
  return `${device.id} reports that ${target} is off, but ${target} is running; check ${setting} and the cabling, then run crm fence drill ${target}${option}`;
}

export function deviceNames({ paths }: PowerLevel): string {
  return paths.map(({ device }) => device.id).join(' and ');
}

function storeRecords({ state, effects }: StepContext, changed: Partial<PowerRecords>): void {
  state.records = { ...state.records, ...changed };
  effects.push({ kind: 'persist-power-records', text: formatPowerRecords(state.records) });
}

/** Returns the stored records of a node that has drilled every level of these targets, for simulations. */
export function recordsWithVerifiedLevels(
  config: FencingConfig,
  targets: readonly NodeName[],
): string {
  const levels = targets.flatMap((target) => configuredLevels(config, target));
  return formatPowerRecords({ ...NO_POWER_RECORDS, verified: levels.map(({ key }) => key) });
}
