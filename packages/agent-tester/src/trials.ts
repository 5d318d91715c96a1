/** Runs the trials. The first trial finds out what the agent starts, which determines the other trials that apply. */
import { existsSync, realpathSync } from 'node:fs';
import type { AgentTrial, TrialRequest, TrialResult } from './conformance/protocol.ts';
import {
  tryCoveredMount,
  tryMountByHand,
  tryMountBystander,
  tryMountElsewhere,
} from './mount-trials.ts';
import {
  type ObservedService,
  observeService,
  tryProcessByHand,
  tryProcessBystander,
  tryStartScript,
} from './process-trials.ts';
import { openSandbox } from './sandbox.ts';
import { type TrialOptions, TrialRun } from './trial-run.ts';

export type TrialRunner = (request: TrialRequest) => Promise<TrialResult>;

type Observed = { service: ObservedService | undefined };

export function createTrialRunner(options: TrialOptions): TrialRunner {
  const observed: Observed = { service: undefined };
  return async (request) => {
    const sandbox = await openSandbox();
    const run = new TrialRun(options, request, sandbox);
    const close = async (): Promise<void> => {
      // In a PID namespace, the PIDs in the agent's files differ from those on the host.
      if (!sandbox.isIsolated) await options.runner.signal(run.resource, 'SIGKILL');
      await sandbox.close();
    };
    const abort = (): void => void close();
    options.signal?.addEventListener('abort', abort);
    try {
      if (request.trial.startsWith('mount-') && !sandbox.isIsolated)
        return { untried: 'root privileges are required to create PID and mount namespaces' };
      return await runTrial(run, observed);
    } finally {
      options.signal?.removeEventListener('abort', abort);
      await close();
    }
  };
}

async function runTrial(run: TrialRun, observed: Observed): Promise<TrialResult> {
  const { service } = observed;
  const withService = (
    act: (found: ObservedService) => Promise<TrialResult>,
  ): Promise<TrialResult> =>
    service === undefined
      ? Promise.resolve({ untried: 'no service process was found' })
      : act(service);
  switch (run.request.trial) {
    case 'leftovers':
      return tryLeftovers(run, observed);
    case 'wrapper':
      return withService((found) => tryStartScript(run, found, false));
    case 'daemonizing':
      return withService((found) => tryStartScript(run, found, true));
    case 'process-by-hand':
      return withService((found) => tryProcessByHand(run, found));
    case 'process-bystander':
      return withService((found) => tryProcessBystander(run, found));
    case 'mount-by-hand':
      return tryMountByHand(run);
    case 'mount-covered':
      return tryCoveredMount(run);
    case 'mount-elsewhere':
      return tryMountElsewhere(run);
    case 'mount-bystander':
      return tryMountBystander(run);
  }
}

async function tryLeftovers(run: TrialRun, observed: Observed): Promise<TrialResult> {
  const failure = await run.start();
  if (failure !== undefined) return failure;
  const service = await observeService(run);
  observed.service = service;
  const applicable: AgentTrial[] = [...findMountTrials(run)];
  if (service !== undefined) applicable.push('process-by-hand', 'process-bystander');
  if (service?.programParameter !== undefined) applicable.push('wrapper', 'daemonizing');
  return { ...(await run.stop()), applicable };
}

function findMountTrials(run: TrialRun): readonly AgentTrial[] {
  const [mount] = run.mounts();
  if (mount === undefined) return [];
  const trials: AgentTrial[] = ['mount-covered', 'mount-bystander'];
  const values = Object.values(run.options.parameters);
  if (
    values.some(
      (value) =>
        value === mount.directory ||
        (value.startsWith('/') && existsSync(value) && realpathSync(value) === mount.directory),
    )
  )
    trials.push('mount-by-hand');
  // A bind mount does not own its device.
  const isOnlyMount =
    run.sandbox.mounts().filter(({ deviceNumber }) => deviceNumber === mount.deviceNumber)
      .length === 1;
  if (isOnlyMount && mount.source.startsWith('/dev/')) trials.push('mount-elsewhere');
  return trials;
}
