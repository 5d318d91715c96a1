/** What the agent remembers between operations, until the host boots. All times are monotonic. */
import { type ProcessInfo, resourceFileName, type Warning } from '@holdfast/agent';
import type { SpaceTrend } from '@holdfast/base';
import type { ApiScore } from './api-score.ts';
import { parseObject } from './api.ts';
import type { NodeMemory } from './decision.ts';
import type { KubernetesContext } from './parameters.ts';

/** The result of a check that does not run in every monitor. */
export type CheckResult = { readonly dueAtMs: number; readonly warnings: readonly Warning[] };

export type EtcdJob = {
  readonly startedAtMs: number;
  readonly args: string;
  /** Present until the result has been collected. */
  readonly process?: ProcessInfo;
  readonly error: string | undefined;
};

export type EtcdMemory = {
  dueAtMs: number;
  /** The number of consecutive checks that have failed, the last one with `error`. */
  failures: number;
  error: string;
  warnings: readonly Warning[];
  trend?: SpaceTrend;
  snapshot?: EtcdJob | undefined;
  defrag?: EtcdJob | undefined;
};

export type Memory = {
  readonly nodes: Map<string, NodeMemory>;
  score?: ApiScore | undefined;
  hosts?: { readonly text: string; readonly changedAtMs: number };
  nodeCheck?: CheckResult | undefined;
  fileCheck?: CheckResult | undefined;
  volumeCheck?: CheckResult | undefined;
  internalValidUntilMs?: number | undefined;
  etcd?: EtcdMemory | undefined;
};

export function stateFile(
  { stateFolder, resource }: KubernetesContext,
  extension: 'json' | 'started' | 'snapshot' | 'defrag',
): string {
  return `${stateFolder}/kubernetes-${resourceFileName(resource, 'kubernetes-.started.new')}.${extension}`;
}

export async function loadMemory(context: KubernetesContext): Promise<Memory> {
  const stored = parseObject((await context.files.read(stateFile(context, 'json'))) ?? '{}');
  return { ...stored, nodes: new Map(stored['nodes'] as [string, NodeMemory][] | undefined) };
}

export function saveMemory(context: KubernetesContext, memory: Memory): Promise<void> {
  return context.files.write(
    stateFile(context, 'json'),
    JSON.stringify({ ...memory, nodes: [...memory.nodes] }),
  );
}
