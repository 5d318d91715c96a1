/** Prepares a node for a PostgreSQL pair. The agent copies the data itself. */
import { isIP } from 'node:net';
import { posix } from 'node:path';
import {
  fail,
  ok,
  postgresInstallAdvice,
  readPostgresAddresses,
  type Result,
} from '@holdfast/base';
import { findReplicationAddresses } from '../common/address.ts';
import { onBothNodes, type RecipeNode, runScript } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import {
  agentFilesOf,
  freeDirectoryStep,
  saveConfigurationStep,
  stopServerSteps,
} from './handover.ts';
import { reloadDropIn, reloadSteps } from './host-tools.ts';
import { inspectDirectory, inspectPostgresHost, type PostgresInstance } from './instances.ts';
import {
  directoryLoss,
  findCompetitors,
  findNodeErrors,
  isKept,
  type PostgresNodeFacts,
  type PostgresSite,
  separateConfiguration,
  stopServersSteps,
} from './plan.ts';
import { checkPeer, testPostgresPort } from './recipe.ts';
import { psqlCommand, querySource, type SourceServer } from './source.ts';
import {
  type ConfiguredPrimitive,
  copyNeededFiles,
  findNeededFiles,
  type HostContext,
  type HostPlan,
  joinPreparations,
  type Preparation,
  preparationOf,
} from '../common/preparation.ts';

export type Servers = Pick<PostgresNodeFacts, 'host' | 'data'>;

const HAS_SERVER = 'test -x "$1/postgres"';

export function preparePostgres(
  context: HostContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  return (context.purpose === 'replace' ? prepareReplacement : prepareHost)(context, primitive);
}

export function dataDirectoryOf({ parameters }: ConfiguredPrimitive): string {
  return (parameters['pgdata'] ?? '').replace(/\/+$/, '');
}

export function portOf({ parameters: { port = '5432' } }: ConfiguredPrimitive): number {
  return Number(port);
}

export async function inspectServers(
  node: RecipeNode,
  primitive: ConfiguredPrimitive,
): Promise<Result<Servers, string>> {
  const host = await inspectPostgresHost(node);
  if (!host.ok) return host;
  const data = await inspectDirectory(node, host.value, dataDirectoryOf(primitive));
  return data.ok ? ok({ host: host.value, data: data.value }) : data;
}

/** Frees the port from the empty servers that a package has created. A server with data is only reported. */
export function releasePort(servers: Servers, primitive: ConfiguredPrimitive): HostPlan {
  // The resource's own server may be listed under another path.
  const found = findCompetitors(servers, portOf(primitive), '').filter(
    ({ system }) => system === '' || system !== servers.data.system,
  );
  const { node, binaries } = servers.host;
  return {
    steps: found
      .filter(({ content }) => content !== 'database')
      .flatMap((each) => stopServerSteps(each, binaries.get(each.version) ?? '')),
    losses: [],
    warnings: found
      .filter(({ content }) => content === 'database')
      .map(
        ({ directory }) =>
          `${node}: the server of ${directory} has data, and needs the port of ${primitive.id}; move it to another port`,
      ),
  };
}

/** Leaves the data directory and a server that runs on it as they are. */
async function prepareHost(
  context: HostContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  const { id, parameters } = primitive;
  const [, node] = context.nodes;
  const { bindir, config_file: configFile = '' } = parameters;
  if (bindir !== undefined && !(await runScript(node, HAS_SERVER, { args: [bindir] })).ok)
    return fail([
      `${node.name}: ${id} needs ${bindir}/postgres; install that version of PostgreSQL`,
    ]);
  const servers = await inspectServers(node, primitive);
  // A build outside the distribution's directories has nothing that the recipe would repair.
  if (!servers.ok)
    return bindir === undefined ? fail([servers.fault]) : preparationOf([], [servers.fault]);
  const { data } = servers.value;
  const reload =
    bindir === undefined ? ok([]) : await missingReloadSteps(context, servers.value, id, bindir);
  return joinPreparations([
    ok(releasePort(servers.value, primitive)),
    preparationOf(stopServerSteps({ ...data, isRunning: false, isUnitActive: false }, '')),
    configFile.startsWith('/etc/postgresql/')
      ? await copyNeededFiles(context, posix.dirname(configFile), (file) =>
          [posix.basename(configFile), 'pg_hba.conf'].includes(posix.basename(file)),
        )
      : preparationOf([]),
    reload.ok ? preparationOf(reload.value) : fail([reload.fault]),
    ...(context.purpose === 'repair' ? [await checkDirectory(context, data)] : []),
  ]);
}

/** The agent fills an empty directory, but neither creates its parent nor replaces another database. */
async function checkDirectory(
  { nodes: [peer] }: HostContext,
  { node, directory, parent, system, isRunning }: PostgresInstance,
): Promise<Preparation> {
  const fix = `put the node in standby, and run crm setup node ${node}`;
  if (parent === 'missing')
    return fail([`${node}: ${posix.dirname(directory)} is missing; mount its disk, or ${fix}`]);
  if (isRunning || system === '') return preparationOf([]);
  const other = await inspectDirectory(peer, { instances: [] }, directory);
  if (!other.ok) return fail([other.fault]);
  return other.value.isRunning && other.value.system !== system
    ? fail([`${node}: ${directory} has another database than ${peer.name}; ${fix}`])
    : preparationOf([]);
}

async function missingReloadSteps(
  { nodes: [, node] }: HostContext,
  { host, data: { directory } }: Servers,
  name: string,
  binaries: string,
): Promise<Result<readonly RecipeStep[], string>> {
  const dropIn = await node.access.readFile(reloadDropIn(name));
  if (!dropIn.ok) return dropIn;
  return ok(dropIn.value === undefined ? reloadSteps(host, { name, binaries, directory }) : []);
}

async function prepareReplacement(
  replacement: HostContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  const inspected = await inspectSite(replacement, primitive);
  if (!inspected.ok) return fail([inspected.fault]);
  const site = inspected.value;
  const [, target] = site.nodes;
  const port = await testPostgresPort(replacement.nodes, site);
  const errors = [
    ...port.errors,
    ...findNodeErrors(site, target),
    ...(await checkPeer(replacement.nodes[1], site)),
    ...findAddressErrors(site, primitive),
  ];
  if (errors.length > 0) return fail(errors);
  const files = await fileSteps(replacement, site, primitive.id);
  if (!files.ok) return fail([files.fault]);
  const { data } = target;
  const isReady = isKept(site, data) || (data.content === 'none' && data.parent !== 'missing');
  return ok({
    steps: [
      ...stopServersSteps(site, target),
      ...(isReady ? [] : [freeDirectoryStep(data, site.stamp)]),
      ...files.value,
    ],
    losses: isReady ? [] : directoryLoss(data, site.stamp),
    warnings: port.warnings,
  });
}

async function inspectSite(
  { nodes, stamp }: HostContext,
  primitive: ConfiguredPrimitive,
): Promise<Result<PostgresSite, string>> {
  const { id, parameters } = primitive;
  const directory = dataDirectoryOf(primitive);
  const addresses = await findReplicationAddresses(
    nodes,
    readPostgresAddresses(parameters['addresses'] ?? ''),
  );
  if (!addresses.ok) return addresses;
  const facts = await onBothNodes(nodes, async (node) => {
    const servers = await inspectServers(node, primitive);
    const address = addresses.value[node === nodes[0] ? 0 : 1];
    return servers.ok ? ok({ ...servers.value, address }) : servers;
  });
  if (!facts.ok) return facts;
  const [{ data: source }, { host }] = facts.value;
  const { version, port, socketDirectory } = source;
  if (port === undefined || !source.isRunning)
    return fail(`${source.node}: the server of ${id} is not running`);
  const binaries = host.binaries.get(version);
  if (binaries === undefined)
    return fail(
      `${host.node}: ${id} needs PostgreSQL ${version}; ${postgresInstallAdvice(host.family, version, parameters['bindir'])}`,
    );
  const server = await querySource(nodes[0], psqlCommand(binaries, port, socketDirectory));
  const configFile = parameters['config_file'] ?? `${directory}/postgresql.conf`;
  return server.ok
    ? ok({
        nodes: facts.value,
        binaries,
        port,
        server: withOperatorFiles(server.value, configFile, directory),
        stamp,
      })
    : server;
}

/** The server reports the agent's files too, and one of them as its `config_file`, which includes the operator's. */
function withOperatorFiles(
  server: SourceServer,
  configFile: string,
  directory: string,
): SourceServer {
  const generated = agentFilesOf(posix.normalize(directory));
  const files = server.files.filter((file) => !generated.includes(posix.normalize(file)));
  return {
    ...server,
    settings: { ...server.settings, config_file: configFile },
    files: [...new Set([configFile, ...files])],
  };
}

function findAddressErrors(
  { nodes, server }: PostgresSite,
  { id, parameters }: ConfiguredPrimitive,
): readonly string[] {
  const [source, { host }] = nodes;
  const address = readPostgresAddresses(parameters['addresses'] ?? '').get(host.node) ?? '';
  if (isIP(address) === 0 || host.addresses.includes(address)) return [];
  return [
    `${host.node} does not have the address ${address}; replace it in the parameter addresses of ${id}, and in ${server?.settings['hba_file'] ?? ''} on ${source.host.node}`,
  ];
}

async function fileSteps(
  context: HostContext,
  { nodes: [{ data: source }, target], server, binaries, stamp }: PostgresSite,
  name: string,
): Promise<Result<readonly RecipeStep[], string>> {
  const reload = await missingReloadSteps(context, target, name, binaries);
  const path = server && separateConfiguration(source, server);
  if (!reload.ok || path === undefined) return reload;
  const files = await findNeededFiles(context, path);
  if (!files.ok) return files;
  const copy = { kind: 'copy', node: source.node, path, files: files.value } as const;
  const save = saveConfigurationStep(target.host.node, path, `${stamp}-${name}`);
  return files.value.length === 0 ? reload : ok([save, copy, ...reload.value]);
}
