/** All golden clusters: small, typical configurations and the events applied to each. */
import type { Cluster } from './cluster.ts';
import { LARGER } from './larger.ts';
import { PAIRS } from './pairs.ts';
import { VERSIONS } from './versions.ts';

export const CLUSTERS: readonly Cluster[] = [...PAIRS, ...LARGER, ...VERSIONS];
