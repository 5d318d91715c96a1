/** Queries DRBD on a host through an abstract command runner. */
import { fail, ok, type Result } from '@holdfast/base';
import { drbdAloneTimesPath, parseDrbdAloneTimes } from './alone-times.ts';
import { type HostFacts, type DrbdResource, parseDrbdConf, parseKernelVolumes } from './conf.ts';
import type { DrbdCopy } from './copies.ts';
import { drbdFailedDiskPath } from './failed-disk.ts';
import { type DrbdGenerations, parseGenerations } from './generations.ts';
import type { DrbdCommandEnd, DrbdHost } from './host.ts';
import { findForeignMetadata, findModuleProblem } from './module.ts';
import { parseProcDrbd } from './proc-status.ts';
import { hideDrbdSecrets } from './secret.ts';
import { parseDrbdSetupStatus } from './setup-status.ts';
import { DRBD_SUSPENSION_CAUSES, type DrbdStatus, type DrbdSuspension } from './status.ts';
import { isDrbdDiskLost } from './sync.ts';

export type { DrbdCommandEnd, DrbdHost };

const PROC = '/proc/drbd';
const ALL = ['drbdadm', 'dump', 'all'];

/** Returns the named resource, or all resources by default. */
export async function readDrbdResources(
  host: DrbdHost,
  name = 'all',
): Promise<Result<readonly DrbdResource[], string>> {
  const command = ['drbdadm', 'dump', name];
  const first = await host.run(command);
  // A failed replication link can lose its address, and the status is then needed most. A dry run does not check it.
  const lacksAddress = first.code !== 0 && first.stderr.includes('not found on this host');
  const dumped = lacksAddress ? await host.run(['drbdadm', '--dry-run', 'dump', name]) : first;
  if (dumped.code !== 0) return fail(await explainDrbdFailure(host, command, dumped));
  const hostName = (await host.run(['uname', '-n'])).stdout.trim();
  // drbdadm prints the common section only when it dumps all resources.
  const all = name === 'all' ? dumped : await host.run(ALL);
  const text = all.code === 0 ? all.stdout : dumped.stdout;
  const resources = parseDrbdConf(text, hostName, await readHostFacts(host, text)).filter(
    (each) => name === 'all' || each.name === name,
  );
  if (name === 'all') return ok(resources);
  const common =
    all.code === 0 ? {} : { commonFault: describeDrbdFailure(ALL, all), linkAdvice: undefined };
  return ok(
    resources.map((resource) => ({
      ...resource,
      ...common,
      definition: hideDrbdSecrets(dumped.stdout),
    })),
  );
}

/** Queries only the facts that this configuration depends on. */
async function readHostFacts(host: DrbdHost, dump: string): Promise<HostFacts> {
  const proc = dump.includes('fence-peer') ? await host.run(['cat', PROC]) : undefined;
  const [, major] = /^version: (\d+)\./m.exec(proc?.stdout ?? '') ?? [];
  const ip = /^\s*floating\s/m.test(dump)
    ? await host.run(['ip', '-oneline', 'address'])
    : undefined;
  const addresses = [...(ip?.stdout ?? '').matchAll(/ inet6? ([^\s/]+)/g)].flatMap(
    ([, each]) => each ?? [],
  );
  return { addresses, version: major === undefined ? undefined : Number(major) };
}

/** Returns the resource's status, or undefined if it is not up. */
export async function readDrbdStatus(
  host: DrbdHost,
  resource: DrbdResource,
): Promise<Result<DrbdStatus | undefined, string>> {
  const command = ['drbdsetup', 'status', '--json'];
  const told = await host.run(command);
  // DRBD 8.4 does not support this command.
  if (told.code === 0 && told.stdout.trimStart().startsWith('[')) {
    try {
      return ok(parseDrbdSetupStatus(told.stdout, resource));
    } catch {
      return fail(`${command.join(' ')} did not return valid JSON`);
    }
  }
  const proc = await host.run(['cat', PROC]);
  if (proc.code !== 0) {
    // If the kernel module is not loaded, no resource is up.
    const isAbsent = (await host.run(['test', '-e', PROC])).code === 1;
    return isAbsent ? ok(undefined) : fail(describeDrbdFailure(['cat', PROC], proc));
  }
  if (!/^version: 8\./m.test(proc.stdout)) return fail(describeDrbdFailure(command, told));
  const status = await readProcStatus(host, resource, proc.stdout);
  if (!status.ok || status.value?.suspended === undefined) return status;
  return ok({ ...status.value, suspended: await readSuspensionCause(host, resource) });
}

/** /proc/drbd shows only that I/O is suspended. */
async function readSuspensionCause(
  host: DrbdHost,
  { name }: DrbdResource,
): Promise<DrbdSuspension> {
  const { stdout } = await host.run(['drbdsetup', 'status', name]);
  const causes = / suspended:(\S+)/.exec(stdout)?.[1]?.split(',') ?? [];
  return DRBD_SUSPENSION_CAUSES.find((each) => causes.includes(each)) ?? 'unknown';
}

/**
 * /proc/drbd lists only minor numbers, and the numbers in drbd.conf may have changed since the resource was brought
 * up.
 */
async function readProcStatus(
  host: DrbdHost,
  resource: DrbdResource,
  proc: string,
): Promise<Result<DrbdStatus | undefined, string>> {
  const command = ['drbdsetup', 'show', resource.name];
  const shown = await host.run(command);
  const volumes = parseKernelVolumes(shown.stdout, resource.name);
  if (volumes.length > 0) return ok(parseProcDrbd(proc, { ...resource, volumes }));
  const isUnknown =
    shown.code === undefined && resource.volumes.length === 0 && proc.includes(' ro:');
  return isUnknown ? fail(describeDrbdFailure(command, shown)) : ok(parseProcDrbd(proc, resource));
}

/** Returns the root directory of the node on a host. It is `/` unless several nodes share the host. */
export async function readDrbdHostRoot(host: DrbdHost): Promise<string> {
  const { code, stdout } = await host.run(['printenv', 'HOLDFAST_ROOT']);
  // A login script may print lines before the value.
  return code === 0 ? (stdout.trimEnd().split('\n').at(-1) ?? '/') : '/';
}

/** Returns the state of all DRBD copies on a host. */
export async function readDrbdCopies(
  host: DrbdHost,
  node: string,
): Promise<Result<readonly DrbdCopy[], string>> {
  const resources = await readDrbdResources(host);
  if (!resources.ok) return resources;
  const root = await readDrbdHostRoot(host);
  const copies: DrbdCopy[] = [];
  for (const resource of resources.value) {
    if (!resource.hosts.includes(resource.host)) continue;
    const status = await readDrbdStatus(host, resource);
    if (!status.ok) return status;
    const generations = isAttached(status.value)
      ? await readDrbdResourceGenerations(host, resource)
      : [];
    const times = await host.run(['cat', drbdAloneTimesPath(resource.name, root)]);
    const aloneTimes = parseDrbdAloneTimes(times.code === 0 ? times.stdout : undefined);
    const hasFailedDisk =
      status.value === undefined &&
      (await host.run(['cat', drbdFailedDiskPath(resource.name, root)])).code === 0;
    copies.push({ node, resource, status: status.value, generations, aloneTimes, hasFailedDisk });
  }
  return ok(copies);
}

/**
 * Without an attached disk, `drbdadm get-gi` opens the backing device. That could block on a broken disk, or make a
 * concurrent start fail.
 */
function isAttached(status: DrbdStatus | undefined): boolean {
  return status !== undefined && !status.volumes.some(isDrbdDiskLost);
}

export type DrbdGenerationsByResource = Readonly<Record<string, readonly DrbdGenerations[]>>;

/** Returns the generations of those of the named resources that are up on the host. */
export async function readDrbdGenerations(
  host: DrbdHost,
  names: readonly string[],
): Promise<DrbdGenerationsByResource> {
  const resources = await readDrbdResources(host);
  const found: Record<string, readonly DrbdGenerations[]> = {};
  for (const resource of resources.ok ? resources.value : []) {
    if (!names.includes(resource.name) || !resource.hosts.includes(resource.host)) continue;
    const status = await readDrbdStatus(host, resource);
    if (status.ok && isAttached(status.value))
      found[resource.name] = await readDrbdResourceGenerations(host, resource);
  }
  return found;
}

/** Returns the generation identifiers in volume order. */
export async function readDrbdResourceGenerations(
  host: DrbdHost,
  { name, volumes, hosts, host: own }: DrbdResource,
): Promise<readonly DrbdGenerations[]> {
  const found: DrbdGenerations[] = [];
  const peers = hosts.filter((each) => each !== own);
  for (const { volume } of volumes) {
    const ask = async (target: string): Promise<readonly DrbdGenerations[]> => {
      const { code, stdout } = await host.run(['drbdadm', 'get-gi', `${target}/${volume}`]);
      return code === 0 ? parseGenerations(stdout) : [];
    };
    // DRBD 9 prints a line for each peer, including diskless ones.
    let lines = await ask(name);
    if (lines.length > 1 && peers.length === 1) lines = await ask(`${name}:${peers.join('')}`);
    // With more than two copies, the per-peer lines are of no use and are skipped.
    if (lines.length === 1) found.push(...lines);
  }
  return found;
}

/**
 * Describes why a command failed. The last line of `drbdadm` output gives only the exit code of the program that it
 * called; the reason appears on an earlier line.
 */
export function describeDrbdFailure(
  command: readonly string[],
  { code, stdout, stderr, failure }: DrbdCommandEnd,
): string {
  const lines = hideDrbdSecrets(`${stdout}\n${stderr}`)
    // A misspelled keyword is on the next line. Other unexpected words may be part of a secret.
    .replace(/((?:keyword|\|.*)' expected,)\s+(but got '[a-z-]+').*/, '$1 $2')
    .split('\n')
    .map((line) => line.trim());
  const messages = lines.filter((line) => line !== '' && !/^Command '|:$/.test(line));
  // drbdadm calls modinfo first and continues if that fails, so its error would hide the real one.
  const own = messages.filter((line) => !line.startsWith('modinfo: '));
  const said = own.length > 0 ? own : messages;
  // The message may continue on the next line with the expected value, so drop its trailing comma.
  const reason = said.find((line) => /fail|error/i.test(line))?.replace(/,$/, '') ?? said.at(-1);
  return `${command.join(' ')} failed: ${failure ?? reason ?? `exit code ${code ?? '?'}`}`;
}

/** Describes why a command failed, beginning with the cause if that is the kernel module or a lack of privileges. */
export async function explainDrbdFailure(
  host: DrbdHost,
  command: readonly string[],
  end: DrbdCommandEnd,
): Promise<string> {
  const output = `${end.stdout}\n${end.stderr}`;
  // DRBD's own message is omitted, because it suggests that the disk is empty.
  const foreign = /No valid meta.?data/.test(output)
    ? await findForeignMetadata(host, command.at(-1) ?? '')
    : undefined;
  if (foreign !== undefined) return foreign;
  const isDenied =
    /Failed to open include file|Permission denied/.test(output) &&
    Number((await host.run(['id', '-u'])).stdout) > 0;
  const cause = isDenied
    ? "only root can read DRBD's configuration; run the command with sudo"
    : await findModuleProblem(host, output);
  const failure = describeDrbdFailure(command, end);
  return cause === undefined ? failure : `${cause} (${failure})`;
}
