/**
 * Describes a running instance as facts, and checks the facts of another node. A fact is a kind and its values,
 * separated by spaces. Unknown kinds are ignored, because a newer release may have written them.
 */
import { basename, dirname } from 'node:path';
import { describeFailedCommand } from '@holdfast/agent';
import { isBelow } from '@holdfast/base';
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { checkId } from './accounts.ts';
import { checkDirectory, checkFile } from './files.ts';
import type { Inspection, OfferedPort } from './inspection.ts';
import { type Instance, UNKNOWN_VOLUME } from './instance.ts';
import { checkLocalAddress, checkPort, isWildcard, ownAddresses } from './network.ts';
import { locateProgram } from './programs.ts';
import { isProvided } from './provided.ts';
import { isUnwritten, predates } from './references.ts';
import { type Endpoint, readKernelFile } from './sockets.ts';

const EPHEMERAL_PORTS_FROM = 32_768;
const FACTS_PER_KIND_MAX = 64;
/** A path with a digit may name a version or a node. */
const NOT_COMPARABLE =
  /^\/(proc|sys|dev|tmp|var\/tmp|var\/lib\/sss|run\/systemd)(\/|$)|\/holdfast\/|[\s\d]/;

function mentions({ texts }: Inspection, word: string): boolean {
  const pattern = `(?<![\\w.-])${word.replace(/\W/g, '\\$&')}(?![\\w.-])`;
  return [...texts.values()].some((text) => text.includes(word) && new RegExp(pattern).test(text));
}

export async function describeInstance(
  inspection: Inspection,
  instance: Instance,
): Promise<readonly string[]> {
  const fixed = instance.endpoints.filter(
    ({ port }) => port < EPHEMERAL_PORTS_FROM || mentions(inspection, `${port}`),
  );
  for (const each of fixed) offerPort(inspection, { ...each, instance: instance.pid });
  // If systemd listens for the service, it may have the ports on the other nodes too.
  const { inheritsSockets } = inspection;
  if (!inheritsSockets) await guessPrivilege(inspection, fixed);
  const ports = fixed.map(({ protocol, address, port }) =>
    inheritsSockets
      ? `offers ${protocol} ${address} ${port}`
      : `${protocol} ${address} ${port}${mentions(inspection, `${port}`) ? ' configured' : ''}`,
  );
  const accounts = ((await inspection.text('/etc/passwd')) ?? '')
    .split('\n')
    .map((line) => line.split(':'));
  const users = [...instance.users].flatMap(([uid, volume = '']) => {
    const [name] = accounts.find((fields) => fields[2] === `${uid}`) ?? [];
    return name === undefined ? [] : `user ${name} ${uid} ${volume}`.trim();
  });
  const hosts = (await hostNames(inspection))
    .filter((name) => mentions(inspection, name))
    .map((name) => `host ${name}`);
  const kinds = {
    ports,
    users,
    'host names': hosts,
    'open files': await describeFiles(inspection, instance),
  };
  return Object.entries(kinds).flatMap(([kind, facts]) =>
    inspection.limited(
      [...new Set(facts)].sort(),
      FACTS_PER_KIND_MAX,
      `${kind} of the running instance`,
    ),
  );
}

async function hostNames(inspection: Inspection): Promise<readonly string[]> {
  const lines = ((await inspection.text('/etc/hosts')) ?? '').split('\n');
  const names = lines.flatMap((line) => line.replace(/#.*/, '').trim().split(/\s+/).slice(1));
  return names.filter((name) => name !== 'localhost');
}

/** Leaves out the paths in the configuration, which may name others on another node. */
async function describeFiles(
  inspection: Inspection,
  { files }: Instance,
): Promise<readonly string[]> {
  const facts = [];
  for (const [file, isWritten] of files) {
    const path = isWritten ? dirname(file) : file;
    if (
      NOT_COMPARABLE.test(path) ||
      mentions(inspection, path) ||
      inspection.files.has(basename(path))
    )
      continue;
    if (
      /^\/(usr\/(?!local)|lib|s?bin)/.test(path) &&
      !(path.endsWith('.so') && mentions(inspection, basename(path)))
    )
      continue;
    const kind = await classify(inspection, path, isWritten);
    if (kind !== undefined) facts.push(`${kind} ${path}`);
  }
  return facts;
}

async function classify(
  inspection: Inspection,
  path: string,
  isWritten: boolean,
): Promise<string | undefined> {
  const state = await inspection.paths.look(path);
  if (state.kind !== 'found') return undefined;
  if (!isWritten)
    return state.stats.isFile() && isUnwritten(inspection, state) && !/^\/(var|run)\//.test(path)
      ? 'reads'
      : undefined;
  const own = await inspection.trial(() =>
    checkDirectory(inspection, path, inspection.main?.launch.account, 'write'),
  );
  if (own.length > 0) return undefined;
  // A program that runs as root may have created the directory in an earlier start.
  const mayCreate = inspection.main?.launch.account === undefined && !path.startsWith('/var/log/');
  return predates(inspection, state) && !mayCreate ? 'writes' : 'creates';
}

export async function checkLearned(
  inspection: Inspection,
  facts: readonly string[],
): Promise<void> {
  const endpoints: Endpoint[] = [];
  for (const [kind = '', first = '', second = '', third] of facts.map((fact) => fact.split(' '))) {
    if (kind === 'tcp' || kind === 'udp') {
      const endpoint = { protocol: kind, address: first, port: Number(second) } as const;
      endpoints.push(endpoint);
      offerPort(inspection, endpoint);
      await checkEndpoint(inspection, endpoint, third === 'configured');
    } else if (kind === 'offers')
      offerPort(inspection, {
        protocol: first === 'udp' ? 'udp' : 'tcp',
        address: second,
        port: Number(third),
      });
    else if (kind === 'user') await checkUser(inspection, first, Number(second), third);
    else if (kind === 'host') await checkHostName(inspection, first);
    else await checkPath(inspection, kind, first);
  }
  await guessPrivilege(inspection, endpoints);
}

async function checkPath(inspection: Inspection, kind: string, path: string): Promise<void> {
  const account = inspection.main?.launch.account;
  if (kind === 'reads') await checkFile(inspection, path, undefined);
  if (kind === 'writes') await checkDirectory(inspection, path, account, 'write');
  if (kind === 'creates') await checkDirectory(inspection, path, undefined, 'create');
}

async function checkEndpoint(
  inspection: Inspection,
  endpoint: Endpoint,
  isConfigured: boolean,
): Promise<void> {
  const { address, port } = endpoint;
  // A configuration that is written for this node may name the other node as a peer.
  const isAdapted = ownAddresses().some((own) => mentions(inspection, own));
  if (mentions(inspection, address) && !isAdapted) await checkLocalAddress(inspection, address);
  if (!isConfigured || mentions(inspection, `${port}`)) await checkPort(inspection, endpoint);
  else if (isForClients(inspection, address) && inspection.problems.length === 0) {
    const files = [...inspection.files.values()].filter(
      ({ path, mustMatch }) => !mustMatch && inspection.texts.has(path),
    );
    const where =
      files
        .slice(0, 3)
        .map(({ path }) => path)
        .join(', ') || 'the command';
    inspection.problem(
      'port-differs',
      `the configuration differs: the running instance has port ${port}, which is not in ${where}`,
    );
  }
}

function isForClients({ request }: Inspection, address: string): boolean {
  return (
    !isLoopbackAddress(address) &&
    (isWildcard(address) || isProvided(request, ['ip', 'ipv6addr'], address))
  );
}

async function checkUser(
  inspection: Inspection,
  name: string,
  uid: number,
  volume: string | undefined,
): Promise<void> {
  if (inspection.main?.launch.account?.name === `${uid}`) return;
  const own = await checkId(inspection, 'user', name, false);
  if (own === undefined || own === uid || volume === undefined) return;
  if (volume === UNKNOWN_VOLUME)
    inspection.cannotTell(
      `user ${name} has UID ${own} instead of ${uid}, and the search for its files was cut off`,
    );
  else if (![...inspection.reowned].some((path) => isBelow(volume, path)))
    inspection.problem(
      'user-id-differs',
      `user ${name} has UID ${own}, but its files in ${volume} belong to UID ${uid}`,
    );
}

async function checkHostName(inspection: Inspection, name: string): Promise<void> {
  if (!mentions(inspection, name) || (await hostNames(inspection)).includes(name)) return;
  const ran = await inspection.host.run(['getent', '--', 'hosts', name], { timeoutMs: 3000 });
  if (ran.code !== 0 && ran.code !== 2)
    inspection.cannotTell(
      `the host name ${name} cannot be looked up: ${describeFailedCommand(ran)}`,
    );
  else if (ran.code !== 0)
    inspection.problem(
      'name-unknown',
      `the host name ${name} cannot be resolved; add it to /etc/hosts`,
    );
}

async function guessPrivilege(
  inspection: Inspection,
  endpoints: readonly Endpoint[],
): Promise<void> {
  const lowest = Math.min(...endpoints.map(({ port }) => port));
  if (lowest < 1024)
    await inspection.guess('privileged port', () => checkPrivilege(inspection, lowest));
}

/** Adds a port to those for which the firewall is tested, unless only local programs can use it. */
export function offerPort(inspection: Inspection, port: OfferedPort): void {
  if (isForClients(inspection, port.address)) inspection.offered.push(port);
}

async function checkPrivilege(inspection: Inspection, port: number): Promise<void> {
  const { program = '', launch } = inspection.main ?? {};
  if (launch?.account === undefined || launch.hasCapabilities === true) return;
  if (Number(await readKernelFile('/proc/sys/net/ipv4/ip_unprivileged_port_start')) <= port) return;
  const file = await inspection.paths.look(
    (await locateProgram(inspection, program, launch)) ?? '',
  );
  if (file.kind !== 'found') return;
  const ran = await inspection.host.run(['getcap', file.path]);
  if (ran.code !== 0 && !inspection.request.isActive)
    inspection.cannotTell(
      `the capabilities of ${program} cannot be read: ${describeFailedCommand(ran)}`,
    );
  else if (!ran.stdout.includes('cap_net_bind'))
    inspection.problem(
      'permission-denied',
      `user ${launch.account.name} may not listen on port ${port}: ${program} lacks the capability CAP_NET_BIND_SERVICE`,
    );
}
