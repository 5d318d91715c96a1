/** Trials for an agent that mounts a filesystem. They run only in an isolated sandbox. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TrialResult } from './conformance/protocol.ts';
import type { SandboxMount } from './sandbox.ts';
import type { TrialRun } from './trial-run.ts';

const COVER_SOURCE = 'holdfast-ra-test';
const NOT_MOUNTED = { untried: 'the agent did not mount anything in this scenario' };

/** An agent that has these parameters is also tested with a bind mount. */
const BIND_PARAMETERS = ['device', 'directory', 'fstype', 'options'];

/** Uses a different resource name, so that the agent has no record of the mount. */
export function tryMountByHand(run: TrialRun): Promise<TrialResult> {
  return withMount(run, async () => {
    run.resource += '-by-hand';
    const monitor = await run.call('monitor');
    return { monitor, ...(await run.stop()) };
  });
}

export function tryCoveredMount(run: TrialRun): Promise<TrialResult> {
  return withMount(run, async ({ directory }) => {
    const isCovered = await run.execute(['mount', '-t', 'tmpfs', COVER_SOURCE, directory]);
    const result = await run.stop(({ source }) => source !== COVER_SOURCE);
    return isCovered ? result : { untried: `could not mount anything on ${directory}` };
  });
}

export function tryMountElsewhere(run: TrialRun): Promise<TrialResult> {
  return withMount(run, async ({ directory }) => {
    const other = join(run.directory, 'elsewhere');
    mkdirSync(other);
    const isBound = await run.execute(['mount', '--bind', directory, other]);
    const result = await run.stop();
    return isBound ? result : { untried: `${directory} cannot be mounted elsewhere` };
  });
}

/**
 * Keeps the mount busy, so that the agent looks for processes that use it. Unrelated processes that use nearby
 * directories must survive.
 */
export function tryMountBystander(run: TrialRun): Promise<TrialResult> {
  const source = join(run.directory, 'source');
  mkdirSync(source);
  if (BIND_PARAMETERS.every((name) => run.request.parameterNames.includes(name)))
    run.overrides = {
      device: source,
      directory: join(run.directory, 'bound'),
      fstype: 'none',
      options: 'bind',
    };
  const device = run.overrides['device'] ?? run.options.parameters['device'] ?? source;
  return withMount(run, async ({ directory }) => {
    await run.startBystander('a process that uses the mount', directory);
    const bystanders = [
      await run.startBystander('a process in the parent of the mount point', dirname(directory)),
      await run.startBystander('a process in the source of the bind mount', device),
    ];
    return { ...(await run.stop()), harmed: await run.findHarmed(bystanders) };
  });
}

async function withMount(
  run: TrialRun,
  act: (mount: SandboxMount) => Promise<TrialResult>,
): Promise<TrialResult> {
  const failure = await run.start();
  if (failure !== undefined) return failure;
  const [mount] = run.mounts();
  if (mount !== undefined) return act(mount);
  await run.call('stop');
  return NOT_MOUNTED;
}
