/**
 * Loads a node's persistent state at startup: the CIB or the last good one, the ring sequence number, the quorum
 * record, the fencing history and the records of the power devices.
 */
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord, parseJson } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import { decodeCibFile, describeCibFileFault, emptyCib, type XmlElement } from '@holdfast/cib';
import type { SafeModeStart } from '@holdfast/controller';
import type { QuorumRecord } from '@holdfast/quorum';
import { CIB_FILE, LAST_GOOD_CIB_FILE, takePreparedCib } from './cib-files.ts';

export type LoadedState = {
  readonly root: XmlElement;
  readonly term: number;
  /** False if the configuration was damaged, so that `root` may lack changes. */
  readonly isCibWhole: boolean;
  readonly ringSeq: number;
  readonly quorum: QuorumRecord | undefined;
  readonly safeMode?: SafeModeStart | undefined;
  /** Messages about damaged files and the fallbacks that were used. */
  readonly trouble: readonly string[];
};

export type FencingRecords = {
  /** Completed fencing operations and fencing path checks, in the form in which the node serialized them. */
  readonly fences: string | undefined;
  /** The verified and the distrusted power devices, in the form in which the node serialized them. */
  readonly powerRecords: string | undefined;
  /** The fenced nodes whose power has yet to be restored, in the form in which the node serialized them. */
  readonly powerOn: string | undefined;
};

/** File name prefix for configurations that lost a conflict with another member's configuration. */
export const REPLACED_CIB_FILE = 'cib.replaced-';
const RING_SEQ = 'ring-seq';
export const OVERRIDES_FILE = 'overrides.json';
export const REHEARSAL_FILE = 'rehearsal.json';
export const INCIDENTS_FILE = 'incidents.json';
export const OUTAGES_FILE = 'outages.json';
export const STARTS_FILE = 'starts.json';
export const QUORUM_RECORD_FILE = 'quorum.json';
const LIFE = 'life';
export const SHUTDOWN_FILE = 'shutdown.json';
export const FENCE_HISTORY_FILE = 'fences.json';
export const POWER_RECORDS_FILE = 'power.json';
export const POWER_ON_FILE = 'power-on.json';

/**
 * Reads the CIB and the state of the membership. Damaged files are reported, and a damaged CIB is kept under another name. `runDirectory` holds
 * copies of the sequence numbers.
 */
export function loadStateDirectory(
  directory: string,
  runDirectory: string,
  asideMark: string,
): LoadedState {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const trouble: string[] = [];
  const cib = takePreparedCib(directory, loadCib(directory, asideMark, trouble));
  return {
    ...cib,
    isCibWhole: trouble.length === 0,
    ringSeq: Math.max(loadRingSeq(directory, trouble), loadRingSeq(runDirectory, [])),
    quorum: loadQuorum(directory, trouble),
    trouble,
  };
}

export function loadFencingRecords(directory: string): FencingRecords {
  return {
    fences: loadText(directory, FENCE_HISTORY_FILE),
    powerRecords: loadText(directory, POWER_RECORDS_FILE),
    powerOn: loadText(directory, POWER_ON_FILE),
  };
}

function loadCib(
  directory: string,
  asideMark: string,
  trouble: string[],
): { root: XmlElement; term: number } {
  for (const name of [CIB_FILE, LAST_GOOD_CIB_FILE]) {
    const path = join(directory, name);
    if (!existsSync(path)) continue;
    const text = decodeTextFile(readFileSync(path));
    const decoded = text.ok ? decodeCibFile(text.value) : text;
    if (decoded.ok) {
      if (name === LAST_GOOD_CIB_FILE)
        trouble.push(`using the last good configuration, ${path}, instead`);
      return decoded.value;
    }
    const aside = join(directory, `${name}.damaged-${asideMark}`);
    renameSync(path, aside);
    const { fault } = decoded;
    const why = typeof fault === 'string' ? fault : describeCibFileFault(fault);
    trouble.push(`${path} is corrupt: ${why}; the file has been saved as ${aside}`);
  }
  if (trouble.length > 0) {
    trouble.push(
      'no valid configuration remains on this disk; the configuration will be copied from another member',
    );
  }
  return { root: emptyCib(), term: 0 };
}

function loadRingSeq(directory: string, trouble: string[]): number {
  const path = join(directory, RING_SEQ);
  if (!existsSync(path)) return 0;
  const seq = Number(readFileSync(path, 'utf8').trim());
  if (Number.isSafeInteger(seq) && seq >= 0) return seq;
  trouble.push(
    `${path} does not contain a number; the ring sequence number will be taken from the other members`,
  );
  return 0;
}

function loadQuorum(directory: string, trouble: string[]): QuorumRecord | undefined {
  const path = join(directory, QUORUM_RECORD_FILE);
  if (!existsSync(path)) return undefined;
  const record = parseQuorum(readFileSync(path, 'utf8'));
  if (record === undefined)
    trouble.push(`${path} is corrupt; quorum will be calculated from the configuration`);
  return record;
}

function loadText(directory: string, name: string): string | undefined {
  const path = join(directory, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

function parseQuorum(text: string): QuorumRecord | undefined {
  const read = parseJson(text);
  if (!isRecord(read)) return undefined;
  const { allSeen, expectedVotes } = read;
  if (typeof allSeen !== 'boolean' || typeof expectedVotes !== 'number') return undefined;
  return { allSeen, expectedVotes };
}

/** Returns the path of the file in which the ring thread stores its sequence number. */
export function ringSeqPath(directory: string): string {
  return join(directory, RING_SEQ);
}

/** Returns the path of the file with this node's incarnation number. */
export function incarnationPath(directory: string): string {
  return join(directory, LIFE);
}

/** Reads a record on which no decision depends. Returns an empty string if it cannot be read. */
export function readAdvisoryRecord(stateDirectory: string, name: string): string {
  try {
    return readFileSync(join(stateDirectory, name), 'utf8');
  } catch {
    return '';
  }
}
