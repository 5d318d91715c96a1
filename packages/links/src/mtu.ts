/**
 * How large a datagram may be on each path. Larger ones are cheaper, even those that the kernel cuts
 * into packets, as long as hardly anything is lost; and some paths drop what is too large without an
 * error. So sizes are tried with padded pings, upwards one by one. The largest size that was sent is
 * tried again twice a second, whatever it is: a path may get narrower at any time. Where it is not
 * answered and a smaller one is, the smaller one is used. (A program in Node cannot forbid fragmentation
 * nor hear of it.)
 */
import { instantAfter, type Instant, instant, milliseconds, note } from '@holdfast/base';
import type { LinksState, MtuSearch, LinkPath } from './state.ts';

/** What every IPv4 path carries, and every IPv6 path (RFC 791, RFC 8200), less the headers. */
const ALWAYS = 508;
const USUALLY = 1232;
/** What Ethernet carries in one packet over IPv4. */
const ETHERNET = 1472;
/** UDP over IPv4 ends at 65,507. */
export const LINK_DATAGRAM_BYTES_MAX = 60_000;
const LARGER = [4096, 8192, 16_384, 32_768, LINK_DATAGRAM_BYTES_MAX];

/** Pings without an answer before a larger size is left alone for a while. */
const TRIES = 3;
/** The same for a size in use, where a smaller one is answered meanwhile; more where pings are lost. */
const TRIES_IN_USE = 2;
const TRIES_IF_LOSSY = 4;
const ANSWER_MS_MIN = 250;
const ANSWER_MS_MAX = 1000;
/** A size given up is tried again so soon: it may have been a busy host. */
const AGAIN_MS = 5000;
const CONFIRM_MS = milliseconds(500);
/** The newest ping counts for so much in the loss of a path. */
const LOSS_WEIGHT = 1 / 16;
/** A datagram of forty packets is lost with any of them: with less loss than this they are tried … */
const LOSS_TO_GROW = 0.02;
/** … and with more than this no longer used. */
const LOSS_TO_SHRINK = 0.1;
const NEVER = instant(Infinity);

export function newMtuSearch({ settings }: LinksState): MtuSearch {
  return {
    bytes: settings.datagramBytes ?? USUALLY,
    probe: undefined,
    searchAt: NEVER,
    confirmAt: NEVER,
    usedBytes: 0,
    isConfirmed: settings.datagramBytes !== undefined,
    isNarrow: false,
  };
}

/** The sizes to try on a link, ascending. */
function mtuCandidates(state: LinksState, link: number): readonly number[] {
  const whole = state.interfaces.get(link) ?? USUALLY;
  const most = state.settings.datagramBytes ?? LINK_DATAGRAM_BYTES_MAX;
  const rungs = [ALWAYS, USUALLY, Math.min(ETHERNET, whole), whole, ...LARGER, most];
  return [...new Set(rungs.filter((each) => each <= most))].sort((a, b) => a - b);
}

/** One more ping was answered (0) or not (1). Lossy paths go back to datagrams of one packet. */
export function addLinkHeartbeatLoss(state: LinksState, path: LinkPath, lost: 0 | 1): void {
  path.loss += (lost - path.loss) * LOSS_WEIGHT;
  const one = onePacket(state, path);
  if (path.loss > LOSS_TO_SHRINK && path.mtu.bytes > one) shrinkTo(state, path, one);
}

/** What the interface sends in one piece. */
function onePacket(state: LinksState, { link }: LinkPath): number {
  const whole = state.interfaces.get(link) ?? USUALLY;
  return Math.min(whole, state.settings.datagramBytes ?? whole);
}

function shrinkTo(state: LinksState, { mtu }: LinkPath, bytes: number): void {
  mtu.bytes = bytes;
  mtu.isConfirmed = true;
  mtu.probe = undefined;
  // What was sent in the larger size is sent again in this one: it is looked at without waiting for that.
  mtu.usedBytes = bytes;
  mtu.confirmAt = state.now;
  const wait = Math.min(state.settings.mtuIntervalMs, AGAIN_MS);
  mtu.searchAt = instantAfter(state.now, milliseconds(wait));
}

/** A path has come up: its size is tried, then larger ones. */
export function startMtuSearch(state: LinksState, path: LinkPath): void {
  path.mtu.probe = undefined;
  path.mtu.searchAt = state.settings.datagramBytes === undefined ? state.now : NEVER;
  path.mtu.confirmAt = state.now;
}

/** The size is now given by hand, or no longer: begins anew. */
export function restartMtuSearch(state: LinksState, path: LinkPath): void {
  Object.assign(path.mtu, newMtuSearch(state));
  if (path.isUp) startMtuSearch(state, path);
}

export function stopMtuSearch({ mtu }: LinkPath): void {
  mtu.probe = undefined;
  mtu.searchAt = NEVER;
  mtu.confirmAt = NEVER;
}

/** A datagram of that size goes out: whether such ones pass is asked again soon. */
export function notePathMtuUse(state: LinksState, { mtu }: LinkPath, bytes: number): void {
  if (bytes <= ALWAYS || bytes <= mtu.usedBytes) return;
  const isFirst = mtu.usedBytes === 0;
  mtu.usedBytes = Math.min(bytes, mtu.bytes);
  if (!isFirst || mtu.probe !== undefined) return;
  const soonest = instant(Math.max(state.now, mtu.confirmAt));
  if (state.dueAt === undefined || soonest < state.dueAt) state.dueAt = soonest;
}

/** When something is due here. */
export function mtuSearchDueAt({ mtu, isUp }: LinkPath): Instant {
  if (!isUp) return NEVER;
  if (mtu.probe !== undefined) return mtu.probe.answerBy;
  return mtu.usedBytes > 0 ? instant(Math.min(mtu.searchAt, mtu.confirmAt)) : mtu.searchAt;
}

/** The sizes to ping with now, if any are due. Called when time has passed. */
export function nextMtuProbes(state: LinksState, path: LinkPath): readonly number[] {
  const { mtu } = path;
  if (mtuSearchDueAt(path) > state.now) return [];
  if (mtu.probe !== undefined) return onSilence(state, path, mtu.probe);
  if (mtu.isConfirmed && mtu.usedBytes > 0 && state.now >= mtu.confirmAt) {
    const used = mtu.usedBytes;
    mtu.usedBytes = 0;
    return [probe(state, path, used)];
  }
  // An idle path is asked for one packet: what it carries is to be known before it is needed.
  const next = mtu.isConfirmed ? rungAfter(state, path) : mtu.bytes;
  if (next === undefined) rest(state, path);
  return [probe(state, path, next ?? Math.min(mtu.bytes, onePacket(state, path)))];
}

/** Not answered in time: asked again, and for smaller sizes too, to know whether the size is the cause. */
function onSilence(
  state: LinksState,
  path: LinkPath,
  { bytes, tries, passed }: NonNullable<MtuSearch['probe']>,
): readonly number[] {
  const { mtu } = path;
  const isInUse = bytes <= mtu.bytes;
  const enough = isInUse ? (path.loss > LOSS_TO_GROW ? TRIES_IF_LOSSY : TRIES_IN_USE) : TRIES;
  if (tries >= enough && (passed > 0 || !isInUse || tries >= 2 * enough)) {
    giveUp(state, path, { bytes, passed });
    return [];
  }
  const smaller = mtuCandidates(state, path.link).filter((rung) => rung < bytes && rung > passed);
  return [...smaller, probe(state, path, bytes, { tries: tries + 1, passed })];
}

/** A padded ping was answered, perhaps late. The next size to try, if any. */
export function onMtuProbeAnswered(
  state: LinksState,
  path: LinkPath,
  bytes: number,
): number | undefined {
  const { mtu } = path;
  if (mtu.probe !== undefined && bytes < mtu.probe.bytes) {
    mtu.probe = { ...mtu.probe, passed: Math.max(mtu.probe.passed, bytes) };
    return undefined;
  }
  if (mtu.probe === undefined && bytes <= mtu.bytes) return undefined;
  if (bytes > mtu.bytes && !mayUse(state, path, bytes)) return undefined;
  const isLarger = bytes > mtu.bytes || !mtu.isConfirmed;
  mtu.probe = undefined;
  mtu.confirmAt = instantAfter(state.now, CONFIRM_MS);
  if (!isLarger) return undefined;
  mtu.bytes = bytes;
  mtu.isConfirmed = true;
  if (bytes >= onePacket(state, path)) tellNarrow(state, path, false);
  const next = rungAfter(state, path);
  if (next !== undefined) return probe(state, path, next);
  rest(state, path);
  return undefined;
}

/** One packet may always be tried; several in a datagram only where hardly anything is lost. */
function mayUse(state: LinksState, path: LinkPath, bytes: number): boolean {
  return bytes <= onePacket(state, path) || path.loss < LOSS_TO_GROW;
}

function rungAfter(state: LinksState, path: LinkPath): number | undefined {
  const next = mtuCandidates(state, path.link).find((rung) => rung > path.mtu.bytes);
  return next === undefined || mayUse(state, path, next) ? next : undefined;
}

function probe(
  state: LinksState,
  { mtu, rtt }: LinkPath,
  bytes: number,
  { tries, passed } = { tries: 1, passed: 0 },
): number {
  const wait = milliseconds(Math.min(ANSWER_MS_MAX, Math.max(ANSWER_MS_MIN, 4 * rtt.mean)));
  mtu.probe = { bytes, tries, passed, answerBy: instantAfter(state.now, wait) };
  return bytes;
}

/** That size does not pass. The present one stands where it is smaller; else the largest that was answered. */
function giveUp(
  state: LinksState,
  path: LinkPath,
  { bytes, passed }: { readonly bytes: number; readonly passed: number },
): void {
  const { mtu } = path;
  mtu.probe = undefined;
  if (bytes <= mtu.bytes) shrinkTo(state, path, passed > 0 ? passed : Math.min(bytes, USUALLY));
  else {
    rest(state, path);
    // Not even the present size was answered: it is looked at by itself.
    if (passed < mtu.bytes) mtu.usedBytes = mtu.bytes;
  }
  if (passed > 0 && bytes <= onePacket(state, path)) tellNarrow(state, path, true);
}

/** A path that carries less than the interface sends is for the operator to mend. */
function tellNarrow(state: LinksState, path: LinkPath, isNarrow: boolean): void {
  const { mtu, link, peer } = path;
  if (mtu.isNarrow === isNarrow) return;
  mtu.isNarrow = isNarrow;
  const text = isNarrow
    ? `link ${link} to node ${peer} drops packets that fit the local interface MTU: ${mtu.bytes}-byte datagrams get through but ${onePacket(state, path)}-byte datagrams do not, so smaller ones are used. Check for a tunnel or switch with a smaller MTU.`
    : `link ${link} to node ${peer} carries full-size packets again`;
  state.out.push(note(isNarrow ? 'warning' : 'notice', 'link-mtu', text));
}

function rest(state: LinksState, { mtu }: LinkPath): void {
  mtu.searchAt = instantAfter(state.now, state.settings.mtuIntervalMs);
}
