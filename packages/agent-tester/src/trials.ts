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
import {
  findDataDirectories,
  tryHiddenDirectories,
  tryRenamedMountPoint,
  tryRenamedProgram,
} from './rename-trials.ts';
import { openSandbox } from './sandbox.ts';
import { type TrialOptions, TrialRun } from './trial-run.ts';

export type TrialRunner = (request: TrialRequest) => Promise<TrialResult>;

type Observed = { service: ObservedService | undefined; mountParameter?: string | undefined };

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
      if (/^(mount|directory)-/.test(request.trial) && !sandbox.isIsolated)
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
  const trials: Record<AgentTrial, () => Promise<TrialResult>> = {
    leftovers: () => tryLeftovers(run, observed),
    wrapper: () => withService((found) => tryStartScript(run, found, false)),
    daemonizing: () => withService((found) => tryStartScript(run, found, true)),
    'process-by-hand': () => withService((found) => tryProcessByHand(run, found)),
    'process-bystander': () => withService((found) => tryProcessBystander(run, found)),
    'program-renamed': () => withService((found) => tryRenamedProgram(run, found)),
    'directory-renamed': () => tryHiddenDirectories(run),
    'mount-renamed': () => tryRenamedMountPoint(run, observed.mountParameter ?? ''),
    'mount-by-hand': () => tryMountByHand(run),
    'mount-covered': () => tryCoveredMount(run),
    'mount-elsewhere': () => tryMountElsewhere(run),
    'mount-bystander': () => tryMountBystander(run),
  };
  return trials[run.request.trial]();
}

async function tryLeftovers(run: TrialRun, observed: Observed): Promise<TrialResult> {
  const failure = await run.start();
  if (failure !== undefined) return failure;
  const service = await observeService(run);
  observed.service = service;
  observed.mountParameter = findMountParameter(run);
  const applicable: AgentTrial[] = [...findMountTrials(run)];
  // An agent could not remove its mounts from the namespace in which the directories are hidden.
  if (service !== undefined && applicable.length === 0 && findDataDirectories(run).length > 0)
    applicable.push('directory-renamed');
  if (observed.mountParameter !== undefined) applicable.push('mount-by-hand', 'mount-renamed');
  if (service !== undefined) applicable.push('process-by-hand', 'process-bystander');
  if (service?.programParameter !== undefined)
    applicable.push('wrapper', 'daemonizing', 'program-renamed');
  return { ...(await run.stop()), applicable };
}

/** Returns the name of the parameter that holds the mount point. */
function findMountParameter(run: TrialRun): string | undefined {
  const [mount] = run.mounts();
  if (mount === undefined) return undefined;
  return Object.entries(run.options.parameters).find(
    ([, value]) =>
      value === mount.directory ||
      (value.startsWith('/') && existsSync(value) && realpathSync(value) === mount.directory),
  )?.[0];
}

function findMountTrials(run: TrialRun): readonly AgentTrial[] {
  const [mount] = run.mounts();
  if (mount === undefined) return [];
  const trials: AgentTrial[] = ['mount-covered', 'mount-bystander'];
  // A bind mount does not own its device.
  const isOnlyMount =
    run.sandbox.mounts().filter(({ deviceNumber }) => deviceNumber === mount.deviceNumber)
      .length === 1;
  if (isOnlyMount && mount.source.startsWith('/dev/')) trials.push('mount-elsewhere');
  return trials;
}
