/**
 * Decides which devices are trusted. A fencing level is verified if, in a drill, its node responded until the last "off"
 * command, was silent when the level confirmed that it was off, and then returned with another boot ID.
 */
import { type NodeName, note } from '@holdfast/base';
import { type FencingConfig, powerQueryKindOf } from '@holdfast/fencing';
import { configuredLevels } from './peers.ts';
import type { PowerMember, PowerMonitorInput } from './protocol.ts';
import { measuresNoLoad } from './reading.ts';
import { formatPowerRecords, NO_POWER_RECORDS, type PowerRecords } from './records.ts';
import type { PowerLevel, PowerMonitorState, PowerPath, StepContext } from './state.ts';

/** The longest time for which a running node is not heard from. */
const QUIET_MS_MAX = 500;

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
    const { verified, distrusted, loaded, unmetered } = state.records;
    const blind = level.paths.flatMap((path) =>
      path.misreport === 'no-load' || measuresNoLoad(path.baseline) ? path.key : [],
    );
    storeRecords(turn, {
      loaded: loaded.filter((key) => !blind.includes(key)),
      unmetered: [...new Set([...unmetered, ...blind])],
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
  const text = `${target} ${what} after it was switched off with ${deviceNames(level)}; check pcmk_host_map, and that the fencing level covers every power supply`;
  turn.effects.push(note('error', 'power-path-verified', text, { node: target }));
  return text;
}

export function distrustPath(turn: StepContext, path: PowerPath): void {
  const { distrusted } = turn.state.records;
  if (!distrusted.includes(path.key)) storeRecords(turn, { distrusted: [...distrusted, path.key] });
  turn.effects.push(note('error', 'power-misreported', misreportText(path), { node: path.target }));
}

export function recordLoad(turn: StepContext, { key }: PowerPath): void {
  const { loaded, unmetered } = turn.state.records;
  if (!loaded.includes(key) && !unmetered.includes(key))
    storeRecords(turn, { loaded: [...loaded, key] });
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
  const isDoubted = ({ key, baseline, doubtedAt }: PowerPath): boolean =>
    records.distrusted.includes(key) ||
    (doubtedAt ?? Infinity) < heardAt ||
    (measuresNoLoad(baseline) && !records.unmetered.includes(key));
  return peer.paths.filter(isDoubted).map(({ device }) => device.id);
}

export function misreportText({
  device,
  target,
  misreport,
}: Pick<PowerPath, 'device' | 'target'> & Partial<Pick<PowerPath, 'misreport'>>): string {
  const map = device.parameters['pcmk_host_map'];
  const setting = map === undefined ? 'its parameters' : `pcmk_host_map="${map}"`;
  const report =
    misreport === 'no-load' ? `measures no power for ${target}` : `reports that ${target} is off`;
  const option = powerQueryKindOf(device) === undefined ? '' : ' --really';
  return `${device.id} ${report}, but ${target} is running; check ${setting} and the cabling, then run crm fence drill ${target}${option}`;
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
