/** Manages this node's slots on the shared disks. They are allocated at startup and then read once per round. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  fail,
  formatDuration,
  type Milliseconds,
  milliseconds,
  ok,
  type Result,
  sameNodeName,
  timerDelayMs,
} from '@holdfast/base';
import {
  isSbdFencingMessage,
  openSbdDisk,
  type SbdDisk,
  type SbdHeader,
  sbdHeaderUuid,
  type SbdSlot,
} from '@holdfast/sbd';
import {
  type WatchdogSettings,
  impossibleTimes,
  sbdDisksToRead,
  sbdDisksToWrite,
  type WatchdogSlotState,
} from '@holdfast/watchdog';

/** Read timeout. A disk that does not respond within this time counts as unreadable. */
const READ_MS_MAX = milliseconds(3000);

/** Timeout for releasing the slots. The watchdog is not fed during the release. */
const RELEASE_MS_MAX = 1500;

type Place = { readonly disk: SbdDisk; readonly slot: SbdSlot };

type Seat = {
  readonly path: string;
  /** The UUID announced to the other members, or null if the disk could not be read at startup. */
  readonly uuid: string | null;
  place: Place | undefined;
  /** Set while a read is in progress, so that a hung disk does not get further requests. */
  isReading: boolean;
};

export type WatchdogKeeperSlots = {
  readonly header: SbdHeader;
  readonly disks: readonly Pick<Seat, 'path' | 'uuid'>[];
  /** Reads all disks once. `onReading` is called for each disk when its read succeeds or fails. */
  readonly readRound: (onReading: (disk: number, reading: WatchdogSlotState) => void) => void;
  readonly clear: (disk: number) => void;
  /** Whether this node's slot was newly allocated on at least one of the disks. */
  readonly isNew: boolean;
  /** Stops reading and frees the slots. Fails if the node could still be reported as fenced. */
  readonly release: () => Promise<Result<void, string>>;
};

/**
 * Allocates this node's slots. A majority of the disks must be available, and their timeouts must match. A node that
 * was fenced waits until the fencing node has seen the message in the slot, and then clears the slot.
 */
export async function claimWatchdogKeeperSlots(
  settings: WatchdogSettings,
  node: string,
  say: (sentence: string) => void,
): Promise<Result<WatchdogKeeperSlots, string>> {
  const { disks } = settings;
  const taken = await Promise.all(disks.map((path) => takeSlot(path, node)));
  const lost = taken.flatMap((each) => (each.ok ? [] : [each.fault]));
  const places = taken.flatMap((each) => (each.ok ? [each.value] : []));
  const killers = fencingMessages(places.map(({ slot }) => slot));
  const usable = places.map(({ disk }) => disk);
  const trouble = startTrouble(settings, node, { usable, lost, killers });
  const [first] = places;
  if (trouble !== undefined || first === undefined) {
    await Promise.all(usable.map((disk) => disk.close()));
    return fail(trouble ?? lost.join('; '));
  }
  for (const sentence of lost) say(sentence);
  const { header } = first.disk;
  if (killers.length > 0) {
    const wait = formatDuration(header.msgwaitMs);
    say(
      `this node was fenced (${killers[0] ?? ''}): waiting up to ${wait} for the fencing to be confirmed`,
    );
    await untilSeen(first, header.msgwaitMs);
  }
  for (const { disk, slot } of places) await disk.write(slot.index, { word: 'clear', from: node });
  const seats = taken.map((each, index): Seat => ({
    path: disks[index] ?? '',
    uuid: each.ok ? sbdHeaderUuid(each.value.disk.header) : null,
    place: each.ok ? each.value : undefined,
    isReading: false,
  }));
  return ok(watchOf(header, seats, node));
}

/** Performs the checks of `claimWatchdogKeeperSlots` without writing to a disk. */
export async function inspectWatchdogKeeperSlots(
  settings: WatchdogSettings,
  node: string,
): Promise<Result<{ readonly header: SbdHeader; readonly lost: readonly string[] }, string>> {
  const opened = await Promise.all(settings.disks.map(openSbdDisk));
  const usable = opened.flatMap((each) => (each.ok ? [each.value] : []));
  const lost = opened.flatMap((each) => (each.ok ? [] : [each.fault]));
  const listed = await Promise.all(usable.map((disk) => disk.slots()));
  await Promise.all(usable.map((disk) => disk.close()));
  const slots = listed.flatMap((each) => (each.ok ? each.value : []));
  const killers = fencingMessages(slots.filter(({ name }) => sameNodeName(name, node)));
  const trouble = startTrouble(settings, node, { usable, lost, killers });
  const [first] = usable;
  if (trouble !== undefined || first === undefined) return fail(trouble ?? lost.join('; '));
  return ok({ header: first.header, lost });
}

function fencingMessages(slots: readonly SbdSlot[]): readonly string[] {
  return slots.flatMap(({ mail }) =>
    mail !== undefined && isSbdFencingMessage(mail.word) ? [`${mail.word} from ${mail.from}`] : [],
  );
}

type FoundDisks = {
  readonly usable: readonly SbdDisk[];
  readonly lost: readonly string[];
  readonly killers: readonly string[];
};

/**
 * Returns the reason why the node must not start, if any. The node starts only if it can be fenced, which requires a
 * majority of its disks to be usable: one of one, two of two, or two of three.
 */
function startTrouble(
  { disks, startsOnlyClean }: WatchdogSettings,
  node: string,
  { usable, lost, killers: [killer] }: FoundDisks,
): string | undefined {
  if (usable.length < sbdDisksToWrite(disks.length))
    return `too few of this node's SBD disks are usable: ${lost.join('; ')}`;
  if (killer === undefined || !startsOnlyClean) return timesTrouble(usable);
  return `this node was fenced (${killer}) and SBD_STARTMODE is clean: investigate the cause, then run holdfast sbd message ${node} clear`;
}

/**
 * Waits until the fencing node has confirmed the fencing and cleared the slot, or until msgwait has elapsed, at which
 * point the fencing node assumes success.
 */
async function untilSeen({ disk, slot }: Place, msgwaitMs: Milliseconds): Promise<void> {
  for (let waitedMs = 0; waitedMs < msgwaitMs; waitedMs += disk.header.loopMs) {
    await sleep(timerDelayMs(disk.header.loopMs));
    const mail = await disk.read(slot.index);
    if (mail.ok && mail.value?.word === 'clear') return;
  }
}

/**
 * Opens a disk and allocates this node's slot. If `uuid` is given, the disk's UUID must match it, because the other
 * members rely on this node to monitor that particular disk.
 */
async function takeSlot(
  path: string,
  node: string,
  uuid: string | null = null,
): Promise<Result<Place, string>> {
  const disk = await openSbdDisk(path);
  if (!disk.ok) return disk;
  if (uuid !== null && sbdHeaderUuid(disk.value.header) !== uuid) {
    await disk.value.close();
    return fail(`${path} was replaced or reinitialized; restart Holdfast on this node`);
  }
  const slot = await disk.value.allocate(node);
  if (slot.ok) return ok({ disk: disk.value, slot: slot.value });
  await disk.value.close();
  return slot;
}

function timesTrouble([first, ...others]: readonly SbdDisk[]): string | undefined {
  if (first === undefined) return undefined;
  const { watchdogMs, msgwaitMs } = first.header;
  const [impossible] = impossibleTimes({ watchdogMs, msgwaitMs });
  if (impossible !== undefined) return `${first.path}: ${impossible} (holdfast sbd create)`;
  const other = others.find(
    ({ header }) => header.watchdogMs !== watchdogMs || header.msgwaitMs !== msgwaitMs,
  );
  if (other === undefined) return undefined;
  const timesOf = ({ path, header }: SbdDisk): string =>
    `${path} has watchdog ${formatDuration(header.watchdogMs)} and msgwait ${formatDuration(header.msgwaitMs)}`;
  return `the disks have different timeouts: ${timesOf(first)}, ${timesOf(other)}; make them equal with holdfast sbd create`;
}

function watchOf(header: SbdHeader, seats: readonly Seat[], node: string): WatchdogKeeperSlots {
  let isReleased = false;
  return {
    header,
    isNew: seats.some(({ place }) => place?.slot.isNew === true),
    release: () => {
      isReleased = true;
      return releaseSeats(seats);
    },
    disks: seats.map(({ path, uuid }) => ({ path, uuid })),
    readRound: (onReading) => {
      if (isReleased) return;
      for (const [index, seat] of seats.entries()) {
        if (seat.isReading) {
          onReading(index, { kind: 'failed', why: `${seat.path} is not responding` });
          continue;
        }
        seat.isReading = true;
        void readSeat(seat, node, READ_MS_MAX).then((reading) => {
          onReading(index, reading);
        });
      }
    },
    clear: (index) => {
      const place = seats[index]?.place;
      if (place !== undefined) void clearConsumed(place, node);
    },
  };
}

async function releaseSeats(seats: readonly Seat[]): Promise<Result<void, string>> {
  const places = seats.flatMap(({ place }) => place ?? []);
  const messages: string[] = [];
  const release = async ({ disk, slot }: Place): Promise<boolean> => {
    if (!(await disk.verifySlot(slot)).ok || !(await disk.release(slot.index)).ok) return false;
    // Read the slot after releasing it so that a message sent before the release is not missed.
    const mail = await disk.read(slot.index);
    if (mail.ok) messages.push(...fencingMessages([{ ...slot, mail: mail.value }]));
    return mail.ok;
  };
  const released = await Promise.all(
    places.map((place) =>
      Promise.race([release(place), sleep(RELEASE_MS_MAX, false, { ref: false })]),
    ),
  );
  if (messages.length > 0) return fail(`this node is being fenced (${messages.join(', ')})`);
  return released.filter(Boolean).length >= sbdDisksToRead(seats.length)
    ? ok(undefined)
    : fail("this node's slot could not be released on enough disks");
}

/** Clears a processed message. The slot is read again first, because a fencing message may have replaced it. */
async function clearConsumed({ disk, slot }: Place, node: string): Promise<void> {
  const mail = await disk.read(slot.index);
  if (!mail.ok || isSbdFencingMessage(mail.value?.word ?? 'clear')) return;
  await disk.write(slot.index, { word: 'clear', from: node });
}

/** Reads the slot with a timeout of `limitMs`. After a failure, the disk is reopened. */
async function readSeat(
  seat: Seat,
  node: string,
  limitMs: Milliseconds,
): Promise<WatchdogSlotState> {
  const work = readOnce(seat, node).finally(() => {
    seat.isReading = false;
  });
  const late: WatchdogSlotState = { kind: 'failed', why: `${seat.path} is not responding` };
  const limit = new AbortController();
  const timer = sleep(timerDelayMs(limitMs), late, { signal: limit.signal }).catch(() => late);
  const first = await Promise.race([work, timer]);
  limit.abort();
  return first;
}

async function readOnce(seat: Seat, node: string): Promise<WatchdogSlotState> {
  if (seat.place === undefined) {
    const taken = await takeSlot(seat.path, node, seat.uuid);
    if (!taken.ok) return { kind: 'failed', why: taken.fault };
    seat.place = taken.value;
  }
  const { disk, slot } = seat.place;
  const owned = await disk.verifySlot(slot);
  const mail = owned.ok ? await disk.read(slot.index) : owned;
  if (mail.ok) return { kind: 'read', word: 'clear', from: '', ...mail.value };
  seat.place = undefined;
  await disk.close().catch(() => undefined);
  return { kind: 'failed', why: mail.fault };
}
