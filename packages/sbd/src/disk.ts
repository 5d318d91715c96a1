/** Creates, lists and writes the slots of an SBD disk. Errors are returned as messages. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, fail, ok, type Result, sameNodeName, timerDelayMs } from '@holdfast/base';
import {
  decodeHeader,
  decodeMail,
  decodeSlot,
  encodeHeader,
  encodeMail,
  encodeSlot,
  type SbdMail,
  slotNameTrouble,
  type SbdHeader,
  SLOTS_MAX,
  slotSector,
} from './format.ts';
import { HEADER_BYTES_MAX, sectorBytesOf, DiskSectors } from './sectors.ts';

export type SbdTimes = Pick<SbdHeader, 'watchdogMs' | 'allocateMs' | 'loopMs' | 'msgwaitMs'>;

export type SbdSlot = {
  readonly index: number;
  readonly name: string;
  /** The message in the slot, or undefined if its type is unknown. */
  readonly mail: SbdMail | undefined;
  /** Set by `allocate` if the node had no slot before. */
  readonly isNew?: true;
};

/** Initializes the disk by writing a new header and marking every slot as free. */
export async function createSbdDisk(path: string, times: SbdTimes): Promise<Result<void, string>> {
  return inWords(path, async () => {
    const sectorBytes = await sectorBytesOf(path);
    const sectors = await DiskSectors.open(path);
    try {
      const blank = new Uint8Array(sectorBytes);
      for (let index = 0; index < SLOTS_MAX; index += 1) {
        await sectors.write(slotSector(index) * sectorBytes, blank);
        await sectors.write((slotSector(index) + 1) * sectorBytes, blank);
      }
      const uuid = randomBytes(16);
      const header = { ...times, version: 2, minor: 1, slots: SLOTS_MAX, sectorBytes, uuid };
      await sectors.write(0, encodeHeader(header));
      return ok(undefined);
    } finally {
      await sectors.close();
    }
  });
}

export async function openSbdDisk(path: string): Promise<Result<SbdDisk, string>> {
  return inWords(path, async () => {
    const sectors = await DiskSectors.open(path);
    // Node.js ends a process that leaves a file handle to the garbage collector.
    const header = await sectors
      .read(0, HEADER_BYTES_MAX)
      .then(decodeHeader, (cause: unknown) => fail(errorMessage(cause)));
    if (header.ok) return ok(new SbdDisk(sectors, header.value));
    await sectors.close();
    return fail(`${path}: ${header.fault}`);
  });
}

/** Converts an exception into an error message that starts with the disk's path. */
async function inWords<Value>(
  path: string,
  work: () => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  try {
    return await work();
  } catch (cause) {
    return fail(`${path}: ${errorMessage(cause)}`);
  }
}

/** An open SBD disk. Holds the device open until `close` is called. */
export class SbdDisk {
  readonly header: SbdHeader;
  readonly #sectors: DiskSectors;

  constructor(sectors: DiskSectors, header: SbdHeader) {
    this.#sectors = sectors;
    this.header = header;
  }

  get path(): string {
    return this.#sectors.path;
  }

  /** Returns the allocated slots. */
  slots(): Promise<Result<readonly SbdSlot[], string>> {
    return inWords(this.path, async () => {
      const slots: SbdSlot[] = [];
      for (let index = 0; index < this.header.slots; index += 1) {
        const name = decodeSlot(await this.#read(slotSector(index)));
        if (name !== undefined) slots.push({ index, name, mail: await this.#mail(index) });
      }
      return ok(slots);
    });
  }

  /**
   * Returns the slot of `name`, allocating a free one if necessary.
   *
   * Two nodes may claim the same slot at the same time. After the disk's allocation timeout, the node that wrote last
   * owns the slot, and the other node tries another one.
   */
  async allocate(name: string): Promise<Result<SbdSlot, string>> {
    const trouble = slotNameTrouble(name);
    if (trouble !== undefined) return fail(trouble);
    for (let isNew = false; ; isNew = true) {
      const slots = await this.slots();
      if (!slots.ok) return slots;
      const own = slots.value.find((slot) => sameNodeName(slot.name, name));
      if (own !== undefined) return ok(isNew ? { ...own, isNew } : own);
      const taken = new Set(slots.value.map(({ index }) => index));
      const free = Array.from({ length: this.header.slots }, (_, index) => index).find(
        (index) => !taken.has(index),
      );
      if (free === undefined)
        return fail(
          `${this.path}: all ${this.header.slots} slots are in use; reinitialize the disk`,
        );
      const written = await inWords(this.path, async () => {
        await this.#write(slotSector(free), encodeSlot(name, this.header.sectorBytes));
        return ok(undefined);
      });
      if (!written.ok) return written;
      await sleep(timerDelayMs(this.header.allocateMs));
    }
  }

  /** Fails if the disk was reinitialized or the slot now belongs to another node. */
  verifySlot({ index, name }: SbdSlot): Promise<Result<void, string>> {
    return inWords(this.path, async () => {
      const header = decodeHeader(await this.#read(0));
      if (!header.ok) return fail(`${this.path}: ${header.fault}`);
      const isSame = Buffer.from(header.value.uuid).equals(this.header.uuid);
      if (isSame && decodeSlot(await this.#read(slotSector(index))) === name) return ok(undefined);
      return fail(`${this.path}: slot ${index} no longer belongs to ${name}`);
    });
  }

  /** Frees a slot, so that no message can be sent to its node. */
  release(index: number): Promise<Result<void, string>> {
    return inWords(this.path, async () => {
      await this.#write(slotSector(index), new Uint8Array(this.header.sectorBytes));
      return ok(undefined);
    });
  }

  /** Reads the message in a mailbox. Returns undefined if its type is unknown. */
  read(index: number): Promise<Result<SbdMail | undefined, string>> {
    return inWords(this.path, async () => ok(await this.#mail(index)));
  }

  write(index: number, mail: SbdMail): Promise<Result<void, string>> {
    return inWords(this.path, async () => {
      await this.#write(slotSector(index) + 1, encodeMail(mail, this.header.sectorBytes));
      return ok(undefined);
    });
  }

  close(): Promise<void> {
    return this.#sectors.close();
  }

  async #mail(index: number): Promise<SbdMail | undefined> {
    const mail = decodeMail(await this.#read(slotSector(index) + 1));
    return mail.ok ? mail.value : undefined;
  }

  #read(sector: number): Promise<Uint8Array> {
    const { sectorBytes } = this.header;
    return this.#sectors.read(sector * sectorBytes, sectorBytes);
  }

  #write(sector: number, bytes: Uint8Array): Promise<void> {
    return this.#sectors.write(sector * this.header.sectorBytes, bytes);
  }
}
