/** Finds out what a host needs to guard a resource. Nothing is changed. */
import { fail, ok, type Result } from '@holdfast/base';
import type { DrbdResource } from './conf.ts';
import { planDrbdGuard, type DrbdGuardFacts } from './guard.ts';
import type { DrbdHost } from './host.ts';
import type { DrbdSetting } from './tuning.ts';

export type DrbdGuardPlan = {
  /** The file that defines the resource, with symbolic links resolved. */
  readonly file: string;
  readonly settings: readonly DrbdSetting[];
};

/** The packages' path of holdfast-exec survives an upgrade. */
const LAUNCHER = '/usr/lib/holdfast/bin/holdfast-exec';
const FIND_LAUNCHER = `for path in ${LAUNCHER} "$HA_SBIN_DIR/holdfast-exec"; do
  [ ! -x "$path" ] || exec echo "$path"
done`;

/** Returns a host on which `drbdadm` reads `file` instead of /etc/drbd.conf, as `ocf:linbit:drbd` does with `drbdconf`. */
export function withDrbdConf<Host extends DrbdHost>(host: Host, file: string | undefined): Host {
  if (file === undefined || file === '') return host;
  const run = (command: readonly string[], ...rest: []): ReturnType<DrbdHost['run']> =>
    host.run(
      command[0] === 'drbdadm' ? ['drbdadm', '-c', file, ...command.slice(1)] : command,
      ...rest,
    );
  return { ...host, run };
}

/** Returns undefined if nothing is to be added, and an error if the settings are needed but would not work. */
export async function inspectDrbdGuard(
  host: DrbdHost,
  resource: DrbdResource,
  cluster: Pick<DrbdGuardFacts, 'node' | 'clusterNodes'>,
): Promise<Result<DrbdGuardPlan | undefined, string>> {
  const gaps = findDrbdGuardGaps(resource);
  if (gaps === undefined) return ok(undefined);
  const version = await readVersion(host);
  if (Number.isNaN(version)) return fail("DRBD's kernel module was not found; install it");
  const launcher = (await output(host, 'sh', '-c', FIND_LAUNCHER)) || LAUNCHER;
  const hostName = await output(host, 'uname', '-n');
  const planned = planDrbdGuard(resource, { ...cluster, hostName, version, launcher });
  if (!planned.ok) return planned;
  const settings = planned.value;
  if (settings.length === 0) return ok(undefined);
  const handler = settings.find(isFenceHandler)?.value.slice(1, -1) ?? gaps.fenceHandler;
  const missing = await findMissingProgram(host, handler);
  if (missing !== undefined) return fail(`the fence-peer handler needs ${missing}; install it`);
  const file = await locateFile(host, resource);
  return file === ''
    ? fail(`its file was not found; see drbdadm dump ${resource.name}`)
    : ok({ file, settings });
}

async function output(host: DrbdHost, ...command: readonly string[]): Promise<string> {
  return (await host.run(command)).stdout.trim();
}

async function readVersion(host: DrbdHost): Promise<number> {
  const loaded = /^version: (.*)/m.exec(await output(host, 'cat', '/proc/drbd'))?.[1];
  return parseInt(loaded ?? (await output(host, 'modinfo', '--field', 'version', 'drbd')), 10);
}

/** A policy whose handler cannot run would suspend the writes for good. */
async function findMissingProgram(host: DrbdHost, handler = ''): Promise<string | undefined> {
  const [, program, script] =
    /^(\/[\w./-]+)(?=\s|$)(?: (\/\S+\/crm-fence\S+\.sh))?/.exec(handler) ?? [];
  for (const path of [program, script])
    if (path !== undefined && (await host.run(['test', '-x', path])).code !== 0) return path;
  return undefined;
}

/** Returns an empty string if the file is unknown. */
async function locateFile(host: DrbdHost, { definition = '' }: DrbdResource): Promise<string> {
  const [, place] = /^# defined at (.*):\d+$/m.exec(definition) ?? [];
  return place === undefined
    ? ''
    : output(host, 'sh', '-c', 'cd /etc && exec readlink -e -- "$1"', 'sh', place);
}

/** The common section may contain the administrator's choice, so nothing counts as missing while it is unknown. */
export function findDrbdGuardGaps({
  safety,
  commonFault,
}: DrbdResource): NonNullable<DrbdResource['safety']>['gaps'] {
  return commonFault === undefined ? safety?.gaps : undefined;
}

export function describeDrbdGuardFailure(name: string, reason: string): string {
  return `${name} could lose writes, because the cluster cannot complete its fencing settings: ${reason}`;
}

function isFenceHandler({ option }: DrbdSetting): boolean {
  return option === 'fence-peer';
}
