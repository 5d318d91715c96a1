/** Runs maintenance in a separate process, because a long monitor would delay the release of Pods. */
import { fileURLToPath } from 'node:url';
import type { ProcessInfo, Warning } from '@holdfast/agent';
import { installedProgram } from '@holdfast/base/installation';
import { parseObject } from '../api.ts';
import { textOf } from '../kubeconfig.ts';
import { type EtcdJob, stateFile } from '../memory.ts';
import type { KubernetesContext } from '../parameters.ts';

export type JobName = keyof typeof JOBS;

const MINUTE_MS = 60_000;
const RUN_MS_MAX = 30 * MINUTE_MS;
const JOBS = {
  snapshot: {
    everyMs: 60 * MINUTE_MS,
    retryMs: 5 * MINUTE_MS,
    failure: 'cannot save a snapshot of etcd',
  },
  defrag: { everyMs: MINUTE_MS, retryMs: MINUTE_MS, failure: 'cannot defragment etcd' },
} as const;

/** Collects the result of the last run, and starts another if it is due. Without `args`, the job is not needed. */
export async function advanceJob(
  context: KubernetesContext,
  name: JobName,
  before: EtcdJob | undefined,
  args: readonly string[] | undefined,
): Promise<EtcdJob | undefined> {
  const job = before && (await collectResult(context, name, before));
  if (job?.process !== undefined) return job;
  if (args === undefined) return undefined;
  const startedAtMs = context.monotonicNow();
  const error = job?.error;
  const pauseMs = error === undefined ? JOBS[name].everyMs : JOBS[name].retryMs;
  if (job?.args === args.join(' ') && startedAtMs - job.startedAtMs < pauseMs) return job;
  return { startedAtMs, args: args.join(' '), error, ...(await launch(context, name, args)) };
}

export function jobWarnings(name: JobName, job: EtcdJob | undefined): readonly Warning[] {
  return job?.error === undefined
    ? []
    : [{ code: `etcd-${name}`, harmless: true, message: `${JOBS[name].failure}: ${job.error}` }];
}

async function launch(
  context: KubernetesContext,
  name: JobName,
  args: readonly string[],
): Promise<{ process: ProcessInfo } | { error: string }> {
  const resultFile = stateFile(context, name);
  await context.files.remove(resultFile);
  const program = fileURLToPath(installedProgram('etcd-job'));
  const pid = await context.launch([process.execPath, program, name, resultFile, ...args]);
  if (!pid.ok) return { error: pid.fault };
  return {
    process: (await context.processes.info(pid.value)) ?? {
      pid: pid.value,
      startTime: '',
      isZombie: true,
    },
  };
}

async function collectResult(
  context: KubernetesContext,
  name: JobName,
  job: EtcdJob,
): Promise<EtcdJob> {
  const { process: started, ...finished } = job;
  if (started === undefined) return job;
  const found = await context.processes.info(started.pid);
  if (found?.startTime === started.startTime && !found.isZombie)
    return context.monotonicNow() - job.startedAtMs < RUN_MS_MAX
      ? job
      : { ...job, error: `process ${started.pid} is not finishing; check the disk` };
  const text = textOf(await context.files.read(stateFile(context, name)));
  if (text === undefined) return { ...finished, error: 'the process exited without a result' };
  const { note, error } = parseObject(text);
  if (typeof note === 'string') context.log('notice', note);
  return { ...finished, error: textOf(error) };
}
