/** Runs the fuzzer for every kind of input, in fixed proportions, from one seed. */
import { errorStack, type Prng, prng } from '@holdfast/base';
import { openScriptPlace } from './scripts.js';
import {
  type Strangeness,
  tryBytes,
  tryCorosyncConf,
  tryLine,
  tryNeighbours,
  tryXml,
} from './texts.js';

/** Percentage of inputs for each kind. Complete scripts are by far the slowest. */
const SHARES = {
  lines: 70,
  'lines among others': 10,
  'CIB files': 8,
  'corosync.conf files': 6,
  'files of bytes': 4,
  scripts: 2,
} as const;

export type FuzzedKind = keyof typeof SHARES;
export const FUZZED_KINDS = Object.keys(SHARES) as readonly FuzzedKind[];

export type FuzzedInputs = {
  readonly kind: FuzzedKind;
  readonly tried: number;
  readonly strange: readonly string[];
};

type Try = (dice: Prng) => Strangeness | Promise<Strangeness>;

/** Tries `count` inputs in total. `onProgress` is called after every thousand inputs of one kind. */
export async function fuzzShellInputs(
  count: number,
  seed: number,
  onProgress: (kind: FuzzedKind, tried: number) => void = () => undefined,
): Promise<readonly FuzzedInputs[]> {
  const scripts = await openScriptPlace();
  const tries: Readonly<Record<FuzzedKind, Try>> = {
    lines: tryLine,
    'lines among others': tryNeighbours,
    'CIB files': tryXml,
    'corosync.conf files': tryCorosyncConf,
    'files of bytes': tryBytes,
    scripts: scripts.run,
  };
  const done: FuzzedInputs[] = [];
  for (const kind of FUZZED_KINDS) {
    const dice = prng(seed);
    const share = Math.ceil((count * SHARES[kind]) / 100);
    const strange: string[] = [];
    for (let tried = 1; tried <= share; tried += 1) {
      strange.push(...(await attempt(tries[kind], dice)));
      if (tried % 1000 === 0) onProgress(kind, tried);
    }
    done.push({ kind, tried: share, strange });
  }
  await scripts.close();
  return done;
}

/** Runs one attempt, and reports any exception as an anomaly. */
async function attempt(work: Try, dice: Prng): Promise<Strangeness> {
  try {
    return await work(dice);
  } catch (cause) {
    return [errorStack(cause)];
  }
}
