/** Rates the local API server in a node attribute, so that a location rule can place the API address. */
import { type Api, callApi } from './api.ts';
import type { Kubeconfig } from './kubeconfig.ts';
import type { KubernetesContext } from './parameters.ts';

export type ApiHealth = 'ready' | 'alive' | 'failing' | 'refused';

/** `confirmedAtMs` is the monotonic time at which the server last deserved the score. */
export type ApiScore = { readonly score: number; readonly confirmedAtMs: number };

const SCORES = { ready: 2000, alive: 1000, failing: 0, refused: 0 } as const;

/** How long a higher score is kept. No server is ready while the datastore moves, so moving the address would not help. */
const HOLD_MS = { ready: 0, alive: 20_000, failing: 10_000, refused: 0 } as const;

export function nextApiScore(
  last: ApiScore | undefined,
  health: ApiHealth,
  nowMs: number,
): ApiScore {
  const score = SCORES[health];
  const isHeld =
    last !== undefined && score < last.score && nowMs - last.confirmedAtMs < HOLD_MS[health];
  return isHeld ? last : { score, confirmedAtMs: nowMs };
}

export function scoreAttribute({ parameters, resource }: KubernetesContext): string {
  return parameters.attribute ?? `${resource}-api`;
}

/** A missing or rejected credential says nothing about the server, which is then asked without one. */
export async function readApiHealth(
  server: string,
  credential: Kubeconfig | undefined,
  signal: AbortSignal,
): Promise<ApiHealth> {
  if (credential !== undefined) {
    // Every distribution puts this name in the certificate, but not every one includes 127.0.0.1.
    const config = { ...credential, server, serverName: credential.serverName ?? 'kubernetes' };
    const health = await probe({ config, signal });
    if (health !== 'denied' && health !== 'failed') return health;
  }
  const health = await probe({ config: { server, isInsecure: true }, signal });
  if (health === 'denied') return 'alive';
  return health === 'failed' ? 'failing' : health;
}

async function probe(api: Api): Promise<ApiHealth | 'denied' | 'failed'> {
  const ready = await callApi(api, '/readyz');
  if (ready.ok) return 'ready';
  const live = await callApi(api, '/livez?exclude=etcd');
  if (live.ok) return 'alive';
  const { status } = live.fault;
  if (status === 401 || status === 403) return 'denied';
  return status === 'refused' || status === 'failed' ? status : 'failing';
}
