/**
 * Checks that a quorum device is consistent with the other options, and that its timeouts give the arbitrator enough
 * time to decide.
 */
import { formatDuration, type Milliseconds, milliseconds } from '@holdfast/base';
import { addFault, addWarning, type ConfFindings } from '../fault.ts';
import type { ConfNode, CorosyncConf, QuorumConf, QuorumDeviceConf } from '../model.ts';

/** Heartbeat interval as a fraction of the device's timeout, as in Corosync (T7.13). */
const HEARTBEAT_SHARE = 0.8;
const HEARTBEAT_MS_MIN = 1000;
const HEARTBEAT_MS_MAX = 120_000;
/** Number of heartbeat intervals without a message after which the arbitrator considers a node lost. */
const PATIENCE = 1.5;
/** Time allowed for the arbitrator's response. */
const MARGIN_MS = 1000;

/** Returns the heartbeat interval that a node announces to its arbitrator. */
export function confDeviceHeartbeatMs({
  timeoutMs,
}: Pick<QuorumDeviceConf, 'timeoutMs'>): Milliseconds {
  return milliseconds(Math.round(timeoutMs * HEARTBEAT_SHARE));
}

/** Returns the quorum device if it specifies an arbitrator host, or undefined otherwise. */
export function confArbitratorDevice({ device }: QuorumConf): QuorumDeviceConf | undefined {
  return (device?.model ?? 'net') === 'net' && device?.net?.host !== undefined ? device : undefined;
}

/**
 * Returns the timeouts in this file that `stonith-watchdog-timeout` must cover, or undefined if no arbitrator is
 * configured.
 */
export function confArbitratorTimes({
  totem,
  quorum,
}: CorosyncConf):
  | { readonly tokenMs: Milliseconds; readonly deviceTimeoutMs: Milliseconds }
  | undefined {
  const device = confArbitratorDevice(quorum);
  return device && { tokenMs: totem.effectiveTokenMs, deviceTimeoutMs: device.timeoutMs };
}

/** Checks the quorum device rows of the compatibility matrix (T5.41). */
export function checkDevice(
  nodes: readonly ConfNode[],
  quorum: QuorumConf,
  found: ConfFindings,
): void {
  const { device } = quorum;
  if (device === undefined) return;
  const place = { line: device.line, key: 'quorum.device' };
  const rivals = [
    ['two_node', quorum.twoNode],
    ['last_man_standing', quorum.lastManStanding],
    ['auto_tie_breaker', quorum.autoTieBreaker],
    ['allow_downscale', quorum.allowDownscale],
  ] as const;
  for (const [key, on] of rivals) {
    if (on) addFault(found, place, `and ${key} are mutually exclusive`, `remove one of the two`);
  }
  checkVotes(nodes, quorum, { device, found });
  checkTieBreaker(nodes, device, found);
  if (confArbitratorDevice(quorum) === undefined) {
    const what = 'does not specify an arbitrator: its votes are expected but will never be cast';
    addWarning(found, place, what, 'set model: net, and set host in the net section');
  }
}

function checkTieBreaker(
  nodes: readonly ConfNode[],
  { line, net }: QuorumDeviceConf,
  found: ConfFindings,
): void {
  const value = net?.tieBreaker ?? 'lowest';
  const known = ['lowest', 'highest', ...nodes.map(({ id }) => String(id))];
  if (known.includes(value)) return;
  const place = { line, key: 'quorum.device.net.tie_breaker', value };
  const wayOut = `use one of: ${known.join(', ')}`;
  // This is only a warning, because the node with this ID may be about to join.
  if (/^[1-9]\d{0,8}$/.test(value)) addWarning(found, place, 'is not a nodeid in nodelist', wayOut);
  else addFault(found, place, 'is not lowest, highest or a nodeid', wayOut);
}

function checkVotes(
  nodes: readonly ConfNode[],
  quorum: QuorumConf,
  { device, found }: { readonly device: QuorumDeviceConf; readonly found: ConfFindings },
): void {
  const place = { line: device.line, key: 'quorum.device' };
  if (device.votes === undefined && quorum.expectedVotes !== undefined) {
    addFault(found, place, 'must set votes because expected_votes is set', 'add votes: 1');
  } else if (device.votes === undefined && nodes.some(({ votes }) => votes !== 1)) {
    addFault(
      found,
      place,
      'must set votes because not every node has exactly one vote',
      'add votes: 1',
    );
  }
  const total = nodes.reduce((sum, node) => sum + node.votes, 0);
  const expected = Math.max(quorum.expectedVotes ?? total, total + (device.votes ?? total - 1));
  if (nodes.length > 1 && Math.floor(expected / 2) + 1 > total) {
    const what = `raises the expected votes to ${expected}: the nodes have a combined total of ${total} and cannot reach quorum without the device`;
    addFault(found, place, what, 'set votes: 1 in the device section, and remove expected_votes');
  }
  if (quorum.expectedVotes !== undefined && quorum.expectedVotes - (device.votes ?? 0) < 2) {
    addFault(found, place, 'leaves fewer than two votes for the nodes', 'raise expected_votes');
  }
}

/** Checks the device's timeouts. A new membership must not time out before the arbitrator can decide (T7.47). */
export function checkDeviceTimes(
  quorum: QuorumConf,
  tokenMs: Milliseconds,
  found: ConfFindings,
): void {
  const device = confArbitratorDevice(quorum);
  if (device === undefined) return;
  const { line, timeoutMs, syncTimeoutMs } = device;
  const heartbeatMs = confDeviceHeartbeatMs(device);
  if (heartbeatMs < HEARTBEAT_MS_MIN || heartbeatMs > HEARTBEAT_MS_MAX) {
    const [least, most] = [HEARTBEAT_MS_MIN, HEARTBEAT_MS_MAX].map((ms) => ms / HEARTBEAT_SHARE);
    const place = { line, key: 'quorum.device.timeout', value: String(timeoutMs) };
    const what = 'is outside the range that an arbitrator accepts';
    addFault(found, place, what, `use a value from ${least} to ${most}`);
    return;
  }
  const [forLost, forReport] = [lostNodeWait(device), reportWait(device, tokenMs)];
  const { leastMs, why, shorter } = forLost.leastMs >= forReport.leastMs ? forLost : forReport;
  if (syncTimeoutMs >= leastMs) return;
  const place = { line, key: 'quorum.device.sync_timeout', value: String(syncTimeoutMs) };
  const wayOut = `use ${leastMs} or more, or reduce ${shorter}`;
  addFault(found, place, `is too short: ${why}`, wayOut);
}

/** The minimum sufficient `sync_timeout`, the reason for it, and the setting from which it is derived. */
type Wait = { readonly leastMs: number; readonly why: string; readonly shorter: string };

function lostNodeWait(device: QuorumDeviceConf): Wait {
  const patienceMs = milliseconds(Math.ceil(confDeviceHeartbeatMs(device) * PATIENCE));
  const why = `with a timeout of ${formatDuration(device.timeoutMs)}, the arbitrator waits ${formatDuration(patienceMs)} for a lost node before it votes for the others`;
  return { leastMs: patienceMs + MARGIN_MS, why, shorter: 'timeout' };
}

/**
 * Returns how long the arbitrator must wait for the other partition, which may detect the split up to one token
 * timeout later and runs its heuristics before reporting.
 */
function reportWait({ heuristics }: QuorumDeviceConf, tokenMs: Milliseconds): Wait {
  const late = `the arbitrator waits for both partitions to report, and one partition may detect the split ${formatDuration(tokenMs)} (totem.token) later than the other`;
  const leastMs = tokenMs + MARGIN_MS;
  if (heuristics === undefined) return { leastMs, why: late, shorter: 'token' };
  const shorter = 'token or heuristics.sync_timeout';
  if (!heuristics.isSyncTimeoutWritten)
    return {
      leastMs: 2 * leastMs,
      why: `${late} and then run heuristics for half of sync_timeout`,
      shorter,
    };
  const why = `${late} and then run heuristics for ${formatDuration(heuristics.syncTimeoutMs)}`;
  return { leastMs: leastMs + heuristics.syncTimeoutMs, why, shorter };
}
