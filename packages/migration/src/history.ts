/** Adds the fields that earlier formats lack to the fencing history, the decisions and the record of rehearsals. */
import { join } from 'node:path';
import { namesIn, readJson, replaceJson } from './files.ts';

type Fence = { readonly state: string; readonly detail: string; readonly lastDevice?: unknown };
type Check = { readonly device: string; readonly words: string; readonly wrongPath?: string };
type Decision = { readonly summary: readonly string[]; readonly subjects?: unknown };

export function migrateFenceHistory(path: string): void {
  const stored = readJson(path) as { fences?: Fence[]; proofs?: Check[] } | undefined;
  if (stored === undefined) return;
  const [fences, proofs] = [stored.fences?.map(convertFence), stored.proofs?.map(convertCheck)];
  replaceJson(path, stored, { ...stored, fences, proofs });
}

/** In formats 1 and 2, the message of a failure begins with the device. */
function convertFence(fence: Fence): object {
  const { state, detail, lastDevice } = fence;
  if (lastDevice !== undefined) return fence;
  if (detail.startsWith('confirmed by ')) return { ...fence, isConfirmedByHand: true };
  return state === 'failed' ? { ...fence, lastDevice: detail.split(/[: ]/, 1)[0] } : fence;
}

/** Format 4 records 0 W as a wrong path, although that finding lapses when the meter shows a load. */
function convertCheck(check: Check): object {
  const { wrongPath, ...others } = check;
  return wrongPath !== undefined && check.words.startsWith(`${check.device} measures no power for `)
    ? { ...others, unloadedPath: wrongPath }
    : check;
}

/** Format 2 lacks `subjects`. Its decisions are the oldest, and the first one is converted last. */
export function migrateDecisions(directory: string): void {
  const names = namesIn(directory)
    .filter((name) => /^\d+\.json$/.test(name))
    .sort((a, b) => Number.parseInt(a) - Number.parseInt(b));
  const old: (readonly [path: string, record: { readonly decision: Decision }])[] = [];
  for (const path of names.map((name) => join(directory, name))) {
    const record = readJson(path) as { readonly decision: Decision } | undefined;
    if (record?.decision.subjects !== undefined) break;
    if (record !== undefined) old.unshift([path, record]);
  }
  for (const [path, record] of old) {
    const subjects = record.decision.summary.flatMap((line) => line.split(/[\s(),:]+/));
    replaceJson(path, record, { ...record, decision: { ...record.decision, subjects } });
  }
}

/** Format 4 lacks all of these fields, and format 5 `interim`. */
export function migrateRehearsal(path: string): void {
  const stored = readJson(path) as Readonly<Record<string, unknown>> | undefined;
  if (stored === undefined) return;
  const { failedCycles = [], checked = [], interim = null } = stored;
  replaceJson(path, stored, { ...stored, failedCycles, checked, interim });
}
