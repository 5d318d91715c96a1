/** Examines a libvirt guest. The checks are those that `ocf:holdfast:vm` runs in its own preflight action. */
import type { AgentContext } from '@holdfast/agent';
import { fail, isGuestAgent, ok, shellLine } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import {
  checkGuestMemory,
  checkLibvirtUri,
  examineGuestHost,
  type GuestDomain,
  type GuestProblem,
  type GuestRunner,
  LIBVIRT_URI,
  localNetworkWarnings,
  parseGuestDomain,
} from '@holdfast/guest';
import type { Inspection } from './inspection.ts';
import { checkNeed } from './needs.ts';

const COMMAND_MS = 10_000;

export function guestRunner(run: AgentContext['run']): GuestRunner {
  return async (words) => {
    const { code, stdout, stderr } = await run(words, { timeoutMs: COMMAND_MS });
    return code === 0 ? ok(stdout) : fail(stderr.trim() || 'no response');
  };
}

export async function examineGuest(
  inspection: Inspection,
  hasOwnPreflight: boolean,
): Promise<void> {
  const { op, resources } = inspection.request;
  const domain = await readDomain(inspection, op);
  // A query would start libvirt through its socket, although the cluster has stopped it.
  const isLibvirtStopped = resources.some(
    (each) => !each.isActive && /^(libvirtd|virtqemud)\b/.test(each.op.agent.type),
  );
  if (domain === undefined || isLibvirtStopped) return;
  const domains = [domain];
  for (const each of resources.filter(({ isWanted = true }) => isWanted)) {
    const other = await readDomain(inspection, each.op);
    if (other !== undefined && other.name !== domain.name) domains.push(other);
  }
  const run = guestRunner(inspection.host.run);
  const problems = await Promise.all([
    checkGuestMemory(run, domains),
    findLocalNetworks(run, domain, op.resource),
    ...(hasOwnPreflight ? [] : [examineHost(inspection, domain), examineConnection(run, op)]),
  ]);
  for (const { code, message } of problems.flat()) inspection.problem(code, message);
}

async function findLocalNetworks(
  run: GuestRunner,
  domain: GuestDomain,
  resource: string,
): Promise<readonly GuestProblem[]> {
  const problems = await localNetworkWarnings(run, domain);
  return problems
    .filter(({ code }) => code === 'guest-local-network')
    .map(({ code, message }) => ({
      code,
      message: `${message}; otherwise, run ${shellLine('crm', 'resource', 'meta', resource, 'set', 'harmless-warnings', code)}`,
    }));
}

/** Returns undefined unless the resource is a QEMU guest whose definition is readable on this node. */
async function readDomain(
  inspection: Inspection,
  { agent, parameters }: Operation,
): Promise<GuestDomain | undefined> {
  const { config = '', hypervisor = LIBVIRT_URI } = parameters;
  if (!isGuestAgent(agent) || config === '' || hypervisor !== LIBVIRT_URI) return undefined;
  const text = await inspection.text(config);
  const domain = parseGuestDomain(text ?? '');
  if (text !== undefined && !domain.ok)
    inspection.cannotTell(`${config} was not understood: ${domain.fault}`);
  return domain.ok && /^(kvm|qemu)$/.test(domain.value.type) ? domain.value : undefined;
}

async function examineHost(
  inspection: Inspection,
  domain: GuestDomain,
): Promise<readonly GuestProblem[]> {
  const failures: string[] = [];
  const run: AgentContext['run'] = async (words, options) => {
    const ran = await inspection.host.run(words, options);
    if (ran.failure !== undefined) failures.push(ran.failure);
    return ran;
  };
  const { problems, files, migrationIdentities } = await examineGuestHost(guestRunner(run), domain);
  // A query that was killed does not show that the host lacks anything.
  if (failures.length > 0 && problems.every(({ code }) => code !== 'libvirt-unavailable'))
    throw new Error(failures[0]);
  // Another resource may activate a block device just before the start.
  const images = domain.disks
    .flatMap(({ path }) => path ?? [])
    .filter((path) => !path.startsWith('/dev/'));
  for (const path of [...files, ...images]) await inspection.find('file', path);
  if ('CRM_meta_allow_migrate' in inspection.request.op.parameters)
    for (const each of migrationIdentities)
      await checkNeed(inspection, { kind: 'identity', ...each });
  return problems;
}

async function examineConnection(
  run: GuestRunner,
  { parameters }: Operation,
): Promise<readonly GuestProblem[]> {
  const { CRM_meta_migrate_target: target, remoteuri = '' } = parameters;
  const { migration_transport: transport = '', migration_user: user = '' } = parameters;
  if (target === undefined) return [];
  const uri = remoteuri || `qemu${transport && `+${transport}`}://${user && `${user}@`}%n/system`;
  return checkLibvirtUri(run, uri.replaceAll('%n', target));
}
