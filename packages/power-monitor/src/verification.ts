/**
 * Decides which devices are trusted. A fencing level is verified if, in a drill, its node responded until the last "off"
 * command, was silent when the level confirmed that it was off, and then returned with another boot ID.
 */
import { type NodeName, note } from '@holdfast/base';
import type { FencingConfig } from '@holdfast/fencing';
import { configuredLevels } from './peers.ts';
import type { PowerMember, PowerMonitorInput } from './protocol.ts';
import { formatPowerRecords, type PowerRecords } from './records.ts';
import type { PowerLevel, PowerPath, StepContext } from './state.ts';

/** The longest time for which a running node is not heard from. */
const QUIET_MS_MAX = 500;

export function onDrillConfirmed(
  turn: StepContext,
  { target, devices, offAt }: PowerMonitorInput & { kind: 'drill-confirmed' },
): void {
  const { peers, silences, pending } = turn.state;
  const peer = peers.get(target);
  const level = peer?.levels.find((each) => each.devices.join() === devices.join());
  if (peer?.bootId === undefined || level === undefined) return;
  const silence = silences.get(peer.id);
  if (silence === undefined) rejectLevel(turn, target, level, 'kept responding');
  else if (silence.since > offAt - QUIET_MS_MAX)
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
    const { verified, distrusted } = state.records;
    storeRecords(turn, {
      verified: [...verified.filter((key) => key !== level.key), level.key],
      distrusted: distrusted.filter((key) => level.paths.every((path) => path.key !== key)),
    });
    const text = `verified that ${deviceNames(level)} can cut the power of ${name}`;
    effects.push(note('notice', 'power-path-verified', text, { node: name }));
  }
}

function rejectLevel(turn: StepContext, target: NodeName, level: PowerLevel, what: string): void {
  const { verified, distrusted } = turn.state.records;
  storeRecords(turn, { verified: verified.filter((key) => key !== level.key), distrusted });
  const text = `${target} ${what} after it was switched off with ${deviceNames(level)}; check pcmk_host_map, and that the fencing level covers every power supply`;
  turn.effects.push(note('error', 'power-path-verified', text, { node: target }));
}

export function distrustPath(turn: StepContext, path: PowerPath): void {
  const { verified, distrusted } = turn.state.records;
  if (!distrusted.includes(path.key))
    storeRecords(turn, { verified, distrusted: [...distrusted, path.key] });
  turn.effects.push(note('error', 'power-misreported', misreportText(path), { node: path.target }));
}

export function misreportText({ device, target }: PowerPath): string {
  const map = device.parameters['pcmk_host_map'];
  const setting = map === undefined ? 'its parameters' : `pcmk_host_map="${map}"`;
  return `${device.id} reports that ${target} is off, but ${target} is running; check ${setting} and the cabling, then run crm fence drill ${target} --really`;
}

export function deviceNames({ paths }: PowerLevel): string {
  return paths.map(({ device }) => device.id).join(' and ');
}

function storeRecords({ state, effects }: StepContext, records: PowerRecords): void {
  state.records = records;
  effects.push({ kind: 'persist-power-records', text: formatPowerRecords(records) });
}

/** Returns the stored records of a node that has drilled every level of these targets, for simulations. */
export function recordsWithVerifiedLevels(
  config: FencingConfig,
  targets: readonly NodeName[],
): string {
  const levels = targets.flatMap((target) => configuredLevels(config, target));
  return formatPowerRecords({ verified: levels.map(({ key }) => key), distrusted: [] });
}
