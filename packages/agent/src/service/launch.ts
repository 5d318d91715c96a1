/** Launches a service under a keeper process, or directly if the host does not have Perl. */
import { fail, ok, type Result } from '@holdfast/base';
import type { HostSystem } from '../agent-context.ts';
import { currentOrigin } from '../identity.ts';
import { type ProcessId, readProcessCgroup } from '../process-table.ts';
import { SERVICE_KEEPER_SCRIPT } from './keeper-script.ts';
import {
  KEEPER_MARK,
  SERVICE_CGROUP_PREFIX,
  SERVICE_MARK,
  type ServiceContext,
  serviceLogFile,
  type ServiceLookup,
  type ServiceLookupContext,
  serviceMark,
  type ServiceProcess,
  serviceStateFile,
} from './process.ts';
import { lookUpServiceGroups, lookUpServiceUser, type ServiceUser } from './user.ts';

export type LaunchedService = { readonly kind: 'keeper' | 'direct'; readonly pid: number };

const PERL = '/usr/bin/perl';

export async function launchService(
  context: ServiceContext,
  service: ServiceProcess,
): Promise<Result<LaunchedService, string>> {
  const { system, run } = context;
  const found =
    service.user === undefined ? ok(undefined) : await lookUpServiceUser(run, service.user);
  if (!found.ok) return found;
  const user = found.value;
  const mark = system === undefined ? {} : { [SERVICE_MARK]: serviceMark(context, service) };
  const prepared = { ...service, env: { ...user?.env, ...service.env, ...mark } };
  if (system === undefined || (await system.stat(PERL)) === undefined)
    return launchDirectly(context, prepared, user);
  return launchKept(context, system, prepared, user);
}

async function launchKept(
  context: ServiceContext,
  system: HostSystem,
  service: ServiceProcess,
  user: ServiceUser | undefined,
): Promise<Result<LaunchedService, string>> {
  const groups = user === undefined ? ok(undefined) : await lookUpServiceGroups(context.run, user);
  if (!groups.ok) return groups;
  const state = serviceStateFile(context, service, 'keeper');
  // Write the file now to detect an unwritable state directory before anything is started.
  await context.files.write(state, '');
  const cgroup =
    service.usesCgroup === false
      ? undefined
      : cgroupDirectory(system, serviceMark(context, service));
  const { directory } = service;
  const launched = await launchKeeper(context, service, [
    ...settingsOf({
      state,
      origin: currentOrigin(context),
      cgroup,
      directory,
      uid: user?.uid,
      gid: user?.gid,
      groups: groups.value,
    }),
    ...service.command.map((argument) => `argument=${argument}`),
    ...Object.entries(service.env).map(([name, value]) => `variable=${name}=${value}`),
  ]);
  return launched.ok ? ok({ kind: 'keeper', pid: launched.value }) : launched;
}

/** Replaces a keeper process that was killed, so that the service does not block on a full output pipe. */
export async function resumeServiceOutput(
  context: ServiceLookupContext,
  service: ServiceLookup,
  pipe: string,
  members: readonly ProcessId[],
): Promise<void> {
  const resume = members
    .flatMap(({ pid }) => [`/proc/${pid}/fd/1`, `/proc/${pid}/fd/2`])
    .find((path) => context.system?.readLink(path) === `pipe:[${pipe}]`);
  if (resume === undefined) return;
  context.log?.(
    'warning',
    "the service's keeper process has exited; starting a new one to log the service's output",
  );
  // Clear the operation's tag, so that the keeper survives a timeout of this monitor.
  await launchKeeper(context, service, settingsOf({ resume }), { HOLDFAST_OP: '' });
}

/** Launches a keeper. The service's command is passed in the environment, so that `pgrep -f` finds only the service. */
async function launchKeeper(
  context: ServiceLookupContext,
  service: ServiceLookup,
  settings: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Result<number, string>> {
  const all = [`log=${serviceLogFile(context, service)}`, ...settings];
  const command = [PERL, '-e', 'eval $ENV{HOLDFAST_KEEPER_SCRIPT}', 'holdfast-service-keeper'];
  const launched = await context.launch?.(command, {
    env: {
      ...env,
      [KEEPER_MARK]: serviceMark(context, service),
      HOLDFAST_KEEPER_SCRIPT: SERVICE_KEEPER_SCRIPT,
      HOLDFAST_KEEPER_SETTINGS: all.map(encodeHex).join(','),
    },
  });
  return launched ?? fail('this context cannot launch processes');
}

async function launchDirectly(
  context: ServiceContext,
  { command, env, directory }: ServiceProcess,
  user: ServiceUser | undefined,
): Promise<Result<LaunchedService, string>> {
  const isRealHost = context.system !== undefined;
  if (isRealHost)
    context.log(
      'warning',
      `${PERL} is not installed, so the output and exit code of the service will not be recorded`,
    );
  // Node.js cannot set supplementary groups for a child.
  const usesSetpriv = isRealHost && user !== undefined;
  const prefix = usesSetpriv
    ? ['setpriv', `--reuid=${user.uid}`, `--regid=${user.gid}`, '--init-groups', '--']
    : [];
  const launched = await context.launch([...prefix, ...command], {
    env,
    ...(directory === undefined ? {} : { directory }),
    ...(user === undefined || usesSetpriv ? {} : { uid: user.uid, gid: user.gid }),
  });
  if (launched.ok) return ok({ kind: 'direct', pid: launched.value });
  return fail(`${command[0] ?? ''} could not be started: ${launched.fault}`);
}

/**
 * Returns the service's cgroup directory. It is a child of the agent's own cgroup, so that the service stays in the
 * same systemd unit.
 */
function cgroupDirectory(system: HostSystem, mark: string): string | undefined {
  const own = readProcessCgroup(system, system.pid);
  const mounts = system.read('/proc/self/mountinfo') ?? '';
  const root = /^\S+ \S+ \S+ \/ (\S+) .* - cgroup2 /m.exec(mounts)?.[1];
  if (own === undefined || root === undefined || own.startsWith('/..')) return undefined;
  return `${root}${own === '/' ? '' : own}/${SERVICE_CGROUP_PREFIX}${mark}`;
}

function settingsOf(
  values: Readonly<Record<string, string | number | undefined>>,
): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${value}`],
  );
}

function encodeHex(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) =>
    byte.toString(16).padStart(2, '0'),
  ).join('');
}
