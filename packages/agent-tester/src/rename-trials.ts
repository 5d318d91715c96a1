/**
 * Trials in which a configured name stops leading to the running resource.
 *
 * None of the user's files is renamed. The trials rename a link or a mount point of their own, or hide a directory from
 * the agent alone. Afterwards they restore the name and stop the resource again, so that it ends cleanly.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TrialResult } from './conformance/protocol.ts';
import { FIRST_ARGUMENT, type ObservedService } from './process-trials.ts';
import type { TrialRun } from './trial-run.ts';

const PROGRAM_DIRECTORIES = [
  '/usr/local/sbin',
  '/usr/local/bin',
  '/usr/sbin',
  '/usr/bin',
  '/sbin',
  '/bin',
];
/** No agent can work without these directories. */
const SYSTEM_DIRECTORY = /^\/[^/]*$|^\/(?:usr|proc|sys|dev)\//;
const HIDE = 'mount -t tmpfs -o ro holdfast-ra-test "$0" && exec "$@"';

export async function tryRenamedProgram(
  run: TrialRun,
  { programParameter = '' }: ObservedService,
): Promise<TrialResult> {
  const value = run.options.parameters[programParameter] ?? '';
  const name = FIRST_ARGUMENT.exec(value)?.[1] ?? '';
  const program = name.startsWith('/')
    ? name
    : PROGRAM_DIRECTORIES.map((each) => join(each, name)).find((each) => existsSync(each));
  if (program === undefined) return { untried: `the program ${name} was not found` };
  return withOwnDirectory(async (directory) => {
    const link = join(directory, basename(program));
    symlinkSync(program, link);
    run.overrides = { [programParameter]: value.replace(FIRST_ARGUMENT, () => link) };
    try {
      return await stopRenamed(run, directory);
    } finally {
      rmSync(link, { force: true });
    }
  });
}

export function tryRenamedMountPoint(run: TrialRun, parameter: string): Promise<TrialResult> {
  return withOwnDirectory(async (directory) => {
    const mountPoint = join(directory, 'mount');
    mkdirSync(mountPoint);
    run.overrides = { [parameter]: mountPoint };
    try {
      return await stopRenamed(run, directory);
    } finally {
      removeIfEmpty(mountPoint);
    }
  });
}

/** The agent sees empty, read-only directories. The service is in another mount namespace, and keeps the real ones. */
export async function tryHiddenDirectories(run: TrialRun): Promise<TrialResult> {
  const failure = await run.start();
  if (failure !== undefined) return failure;
  const hide = findDataDirectories(run).flatMap((directory) => ['sh', '-c', HIDE, directory]);
  run.wrapAgent(['unshare', '--mount', '--propagation', 'private', ...hide]);
  const result = await monitorAndStop(run);
  run.wrapAgent([]);
  await run.call('stop');
  return result;
}

/** Returns the directories in the parameters, children first, except those that the agent needs in order to run. */
export function findDataDirectories({ options }: TrialRun): readonly string[] {
  const needed = [
    options.root,
    options.tested.path,
    process.execPath,
    fileURLToPath(import.meta.url),
  ].map((path) => `${realpathSync(path)}/`);
  return Object.values(options.parameters)
    .filter((value) => value.startsWith('/') && existsSync(value) && statSync(value).isDirectory())
    .map((value) => realpathSync(value))
    .filter(
      (path) => !SYSTEM_DIRECTORY.test(path) && !needed.some((each) => each.startsWith(`${path}/`)),
    )
    .sort((a, b) => b.length - a.length);
}

async function stopRenamed(run: TrialRun, directory: string): Promise<TrialResult> {
  const failure = await run.start();
  if (failure !== undefined) return failure;
  const renamed = `${directory}-renamed`;
  renameSync(directory, renamed);
  const result = await monitorAndStop(run);
  // The agent may have created its mount point again.
  removeIfEmpty(join(directory, 'mount'));
  renameSync(renamed, directory);
  await run.call('stop');
  return result;
}

async function monitorAndStop(run: TrialRun): Promise<TrialResult> {
  const monitor = await run.call('monitor');
  // "Not running" is correct if the service has exited by itself.
  const isActive =
    run.processes().length > 0 || (run.sandbox.isIsolated && run.mounts().length > 0);
  return { ...(isActive ? { monitor } : {}), ...(await run.stop()) };
}

/** The directory is never removed recursively, because the user's filesystem may still be mounted in it. */
async function withOwnDirectory(
  act: (directory: string) => Promise<TrialResult>,
): Promise<TrialResult> {
  const parent = mkdtempSync(join(tmpdir(), 'holdfast-ra-rename-'));
  const directory = join(parent, 'name');
  mkdirSync(directory);
  for (const each of [parent, directory]) chmodSync(each, 0o755);
  try {
    return await act(directory);
  } finally {
    for (const each of [directory, parent]) removeIfEmpty(each);
  }
}

function removeIfEmpty(directory: string): void {
  try {
    rmdirSync(directory);
  } catch {
    // The directory is missing, or its content is not the tester's.
  }
}
