/** Runs the agent's checks side by side. A problem is a warning, because restarting the agent would repair nothing. */
import {
  errorMessage,
  operationBudgetMs,
  type Result,
  unknownStateWarning,
  type Warning,
} from '@holdfast/agent';
import { nextApiScore, readApiHealth, scoreAttribute } from './api-score.ts';
import { etcdWarnings } from './etcd/check.ts';
import { certificateWarnings, sharedFileWarnings } from './file-checks.ts';
import { internalCertificateWarnings } from './internal-certificate.ts';
import { type Kubeconfig, readKubeconfig } from './kubeconfig.ts';
import { localVolumeWarnings } from './local-volumes.ts';
import { loadMemory, type Memory, saveMemory } from './memory.ts';
import { parseNodeMap } from './node-names.ts';
import type { KubernetesContext } from './parameters.ts';
import { interruptWatches, reconcileNodes, trackHosts } from './release.ts';

type Monitor = {
  readonly context: KubernetesContext;
  readonly memory: Memory;
  readonly config: Result<Kubeconfig, string>;
  readonly signal: AbortSignal;
};

type Warnings = Promise<readonly Warning[]>;

const MONITOR_MS = 10_000;
const FILE_CHECK_MS = 30_000;

export async function runChecks(context: KubernetesContext): Warnings {
  const deadline = new AbortController();
  const abort = (): void => {
    deadline.abort();
  };
  const timer = setTimeout(abort, Math.min(MONITOR_MS, operationBudgetMs(context)));
  context.signal.addEventListener('abort', abort);
  try {
    const memory = await loadMemory(context);
    const config = await readKubeconfig(context.files, context.parameters.kubeconfig);
    const monitor = { context, memory, config, signal: deadline.signal };
    const found = await Promise.all(
      [checkNodes, checkApiServer, checkEtcd, checkVolumes, checkFiles].map((check) =>
        check(monitor).catch(asWarnings),
      ),
    );
    found.push(await saveMemory(context, memory).then(() => [], asWarnings));
    const warnings = mergeByCode(found.flat());
    return warnings.some(({ code }) => code === 'check-failed')
      ? [...warnings, unknownStateWarning('a check of Kubernetes could not be completed')]
      : warnings;
  } finally {
    clearTimeout(timer);
    context.signal.removeEventListener('abort', abort);
  }
}

/** Discards the results that depend on the parameters or on continuous observation. Recorded fencing is kept. */
export async function resetChecks(context: KubernetesContext): Promise<void> {
  const memory = await loadMemory(context);
  interruptWatches(memory);
  await saveMemory(context, { nodes: memory.nodes, score: memory.score, etcd: memory.etcd });
}

function asWarnings(cause: unknown): readonly Warning[] {
  return [{ code: 'check-failed', message: errorMessage(cause) }];
}

function mergeByCode(warnings: readonly Warning[]): readonly Warning[] {
  return [...new Set(warnings.map(({ code }) => code))].map((code) => ({
    code,
    message: warnings
      .filter((each) => each.code === code)
      .map(({ message }) => message)
      .join('; '),
    ...(warnings.every((each) => each.code !== code || each.harmless === true) && {
      harmless: true,
    }),
  }));
}

async function checkNodes({ context, memory, config, signal }: Monitor): Warnings {
  const unable = (code: string, reason: string): readonly Warning[] => {
    interruptWatches(memory);
    return [{ code, message: `cannot release the Pods of a fenced node: ${reason}` }];
  };
  const hosts = await trackHosts(context, memory);
  const nodeMap = parseNodeMap(context.parameters.node_map);
  if (!config.ok) return unable('no-credential', config.fault);
  if (!hosts.ok) return unable('check-failed', hosts.fault);
  if (!nodeMap.ok) return unable('unknown-node', nodeMap.fault);
  return reconcileNodes(
    { context, memory, api: { config: config.value, signal }, nodeMap: nodeMap.value },
    hosts.value,
  );
}

async function checkApiServer({ context, memory, config, signal }: Monitor): Warnings {
  const url = context.parameters.api_url;
  if (url === undefined) return [];
  const health = await readApiHealth(url, config.ok ? config.value : undefined, signal);
  const nowMs = context.monotonicNow();
  memory.score = nextApiScore(memory.score, health, nowMs);
  const { score, confirmedAtMs } = memory.score;
  const name = scoreAttribute(context);
  if ((await context.attributes.get(name)) !== String(score))
    await context.attributes.set(name, score);
  if (health === 'ready' || confirmedAtMs !== nowMs || !config.ok) return [];
  return [
    {
      code: 'api-server-not-ready',
      message: `the API server at ${url} is ${health === 'alive' ? 'not ready' : 'down'}`,
    },
  ];
}

/** Until the credential exists, the setup is unfinished, and the day's snapshot would be empty. */
function checkEtcd({ context, memory, config }: Monitor): Warnings {
  return config.ok ? etcdWarnings(context, memory) : Promise.resolve([]);
}

function checkVolumes({ context, memory, config, signal }: Monitor): Warnings {
  return config.ok
    ? localVolumeWarnings(context, memory, { config: config.value, signal })
    : Promise.resolve([]);
}

async function checkFiles({ context, memory }: Monitor): Warnings {
  const nowMs = context.monotonicNow();
  if (memory.fileCheck === undefined || nowMs >= memory.fileCheck.dueAtMs) {
    const warnings = [
      ...(await sharedFileWarnings(context)),
      ...(await certificateWarnings(context)),
      ...(await internalCertificateWarnings(context, memory)),
    ];
    memory.fileCheck = { dueAtMs: nowMs + FILE_CHECK_MS, warnings };
  }
  return memory.fileCheck.warnings;
}
