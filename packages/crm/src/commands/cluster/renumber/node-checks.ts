/** Finds the reasons why this node cannot be renumbered, and the places that the operator must change. */
import { join } from 'node:path';
import { redactSecrets, sameNodeName } from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';
import { clusterOption, readConfiguration } from '@holdfast/cib';
import { waitsForAllNodes } from '@holdfast/corosync-conf';
import { fencePlanFor, readFencingConfig } from '@holdfast/fencing';
import { webPaths } from '@holdfast/web-settings';
import {
  CHANGE_RECORDS_PATH,
  parseChangeRecords,
  unfinishedChangeAdvice,
} from '@holdfast/crm-status';
import type { CrmShell } from '../../../core/shell.ts';
import { readHostInterfaces } from '../../../host/interfaces.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { PACEMAKER_SECRETS } from '../../../host/secret-files.ts';
import { queryFenceDevice } from '../setup/fence/login.ts';
import { type AddressMapping, mapAddress } from './mapping.ts';
import {
  type NodeChanges,
  POSTGRES_AGENTS,
  readBytesAsText,
  resourcesOf,
  VOLUME_AGENTS,
} from './node-files.ts';
import { hasStoredPlan } from '../../../recipes/record.ts';

export const ADDRESS_AGENTS = /^(address|IPaddr2?)$/;
const CONNECT_MS = 10_000;
const OTHER_FILES_MAX = 20;

export async function findRefusals(root: string, changes: NodeChanges): Promise<readonly string[]> {
  const { mapping, own, cib } = changes;
  const { quorum, nodes } = own.conf;

  const isServiceMoved = exclusiveAddresses(changes).some(
    (each) => mapAddress(mapping, each) !== each,
  );
  const kubernetes =
    isServiceMoved || changes.files.size > 0 ? resourcesOf(cib.root, /^(kubernetes|kine)$/) : [];
  return [
    ...kubernetes.map(
      ({ id }) =>
        `${id}: Kubernetes cannot be renumbered, because its certificates and its datastore contain the addresses; keep them, or remove Kubernetes and set it up on the new network`,
    ),
    ...(await findUnfinishedSetups(root)),
    ...(waitsForAllNodes({ nodes, quorum })
      ? []
      : [
          'wait_for_all is off, so the node that starts first could fence the other; run crm corosync set quorum.wait_for_all 1 on both nodes',
        ]),
    ...nodes
      .filter(({ name }) => mapAddress(mapping, name) !== name)
      .map(
        ({ name }) => `the node ${name} is named after its address; give it a name in ${own.path}`,
      ),
    ...findCollisions(changes),
  ];
}

/** The stored plan of a setup contains the old addresses. */
async function findUnfinishedSetups(root: string): Promise<readonly string[]> {
  const stored = parseChangeRecords((await readBytesAsText(join(root, CHANGE_RECORDS_PATH))) ?? '');
  return (stored?.records ?? [])
    .filter(hasStoredPlan)
    .map(
      (record) =>
        `crm ${record.kind} for ${record.subject} is unfinished; ${unfinishedChangeAdvice(record)}`,
    );
}

function exclusiveAddresses({ own, cib }: NodeChanges): readonly string[] {
  return [
    ...own.conf.nodes.flatMap(({ addresses }) => addresses),
    ...resourcesOf(cib.root, ADDRESS_AGENTS).flatMap(({ parameters }) => parameters['ip'] ?? []),
  ];
}

function findCollisions(changes: NodeChanges): readonly string[] {
  const { mapping, own, cib } = changes;
  const { devices } = readFencingConfig(readConfiguration(cib.root).configuration);
  const exclusive = exclusiveAddresses(changes);
  const all = [
    ...exclusive,
    ...devices.flatMap(({ parameters }) => parameters['ip'] ?? []),
    own.conf.quorum.device?.net?.host ?? '',
  ];
  // The files are compared separately, because only some may have been rewritten.
  const volumes = changes.endpoints.flatMap((each) => collisionsAmong(mapping, each, each));
  return [...collisionsAmong(mapping, exclusive, all), ...volumes];
}

/** `all` begins with the `exclusive` addresses. The others may coincide. */
function collisionsAmong(
  mapping: AddressMapping,
  exclusive: readonly string[],
  all: readonly string[],
): readonly string[] {
  return exclusive.flatMap((one, index) =>
    all
      .slice(index)
      .filter((other) => other !== one && mapAddress(mapping, other) === mapAddress(mapping, one))
      .map(
        (other) =>
          `${one} and ${other} would both be ${mapAddress(mapping, one)}; choose another address`,
      ),
  );
}

/** Checks that this node has its new addresses, and that it could fence its peer. No power is switched. */
export async function findNetworkErrors(
  shell: CrmShell,
  node: string,
  { mapping, own, found, newCib }: NodeChanges,
): Promise<readonly string[]> {
  const present = await presentAddresses();
  const errors = own.conf.nodes
    .filter(({ name }) => sameNodeName(name, node))
    .flatMap(({ addresses }) => addresses.filter((each) => mapAddress(mapping, each) !== each))
    .map((each) => mapAddress(mapping, each))
    .filter((each) => !present.includes(each))
    .map((each) => `no interface on ${node} has the address ${each}; configure it first`);
  const target = own.conf.nodes.find(({ name }) => !sameNodeName(name, node))?.name;
  if (errors.length > 0 || target === undefined) return errors;
  const fencing = readFencingConfig(readConfiguration(newCib).configuration);
  const moved = fencePlanFor(fencing, { target, action: 'on' })
    .flat()
    .filter(({ id }) =>
      found.some((each) => each.setting.startsWith(`${id}.`) && each.current !== each.requested),
    );
  for (const device of moved) {
    const { code, output } = await queryFenceDevice(shell, target, device, 'status');
    const detail = redactSecrets(output.trim(), device.parameters) || 'no response';
    if (code !== 0)
      errors.push(
        `${device.id} does not report at its new address that ${target} is on (${detail}); configure the device first`,
      );
  }
  return [...errors, ...(await findArbitratorErrors({ mapping, own }))];
}

async function findArbitratorErrors({
  mapping,
  own,
}: Pick<NodeChanges, 'mapping' | 'own'>): Promise<readonly string[]> {
  const { host: old = '', port = 0 } = own.conf.quorum.device?.net ?? {};
  const host = mapAddress(mapping, old);
  const error =
    host === old
      ? undefined
      : await runNetworkCheck({ kind: 'tcp', host, port, isConnectionEnough: true }, CONNECT_MS);
  return error === undefined
    ? []
    : [`the arbitrator does not respond at ${host} (${error}); start it, or add ${old}=ADDRESS`];
}

export async function presentAddresses(): Promise<readonly string[]> {
  return ((await readHostInterfaces()) ?? []).flatMap(({ addresses }) => addresses);
}

/** Returns the resources that have outlasted the daemon. They would keep their old addresses. */
export async function findLeftovers(
  root: string,
  { cib }: NodeChanges,
): Promise<readonly string[]> {
  const present = await presentAddresses();
  const active = resourcesOf(cib.root, ADDRESS_AGENTS).filter(({ parameters }) =>
    present.includes(parameters['ip'] ?? ''),
  );
  for (const each of resourcesOf(cib.root, POSTGRES_AGENTS)) {
    const lock = await readBytesAsText(
      join(root, each.parameters['pgdata'] ?? '', 'postmaster.pid'),
    );
    const program = await readBytesAsText(`/proc/${parseInt(lock ?? '', 10)}/comm`);
    if (/^post(gres|master)\n/.test(program ?? '')) active.push(each);
  }
  for (const each of root === '/' ? resourcesOf(cib.root, VOLUME_AGENTS) : []) {
    const { drbd_resource: name = '' } = each.parameters;
    if ((await runHostProgram('drbdsetup', ['status', name])).stdout.includes(name))
      active.push(each);
  }
  return active.map(({ id }) => id);
}

export async function findWarnings(root: string, changes: NodeChanges): Promise<readonly string[]> {
  const { mapping, found, files, cib } = changes;
  const policy = clusterOption(readConfiguration(cib.root).configuration, 'resume-policy');
  const kept = resourcesOf(cib.root, ADDRESS_AGENTS).flatMap(
    ({ id, parameters: { ip = '', ...others } }) =>
      Object.entries(others)
        .filter(([name]) => /^(nic|cidr_netmask)$/.test(name) && mapAddress(mapping, ip) !== ip)
        .map((pair) => `${id} keeps ${pair.join('=')}; check that this suits the new network`),
  );
  return [
    ...kept,
    ...found.flatMap(({ setting, abandonedSubnet }) =>
      abandonedSubnet === undefined
        ? []
        : `${setting} will have the subnet ${abandonedSubnet}, which lacks some of the new addresses`,
    ),
    ...(files.has(webPaths(root).settings)
      ? [
          "the dashboard's certificate is not changed; to generate one for the new address, run crm web enable --self-signed",
        ]
      : []),
    ...(policy === 'always'
      ? [
          'resume-policy is always, so a node that cannot reach its peer on the new network fences it after resume-delay',
        ]
      : []),
    ...(await findOtherFiles(root, changes)).map(
      (path) => `${path} contains an old address and is not changed`,
    ),
  ];
}

async function findOtherFiles(
  root: string,
  { found, files, cib }: NodeChanges,
): Promise<readonly string[]> {
  const old = found.filter((each) => each.current !== each.requested).map((each) => each.current);
  if (old.length === 0) return [];
  const referenced = resourcesOf(cib.root, /^(compose|vm)$/)
    .flatMap(({ parameters }) => Object.values(parameters))
    .filter((value) => /^\/.*\.(ya?ml|xml|json|env)$/.test(value));
  const places = ['etc', PACEMAKER_SECRETS, ...referenced].map((path) => join(root, path));
  const { stdout } = await runHostProgram('grep', ['-rlIswF', '-e', old.join('\n'), ...places]);
  return stdout
    .split('\n')
    .filter((path) => path !== '' && !files.has(path))
    .slice(0, OTHER_FILES_MAX);
}
