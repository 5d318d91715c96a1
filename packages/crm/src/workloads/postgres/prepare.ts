/** Plans the preparation of a replacement node for a PostgreSQL standby. The agent copies the data itself. */
import { isIP } from 'node:net';
import {
  fail,
  ok,
  postgresInstallAdvice,
  readPostgresAddresses,
  type Result,
} from '@holdfast/base';
import { findReplicationAddresses } from '../common/address.ts';
import { onBothNodes } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import { freeDirectoryStep, saveConfigurationStep } from './handover.ts';
import { reloadDropIn, reloadSteps } from './host-tools.ts';
import { inspectDirectory, inspectPostgresHost } from './instances.ts';
import {
  directoryLoss,
  findNodeErrors,
  isKept,
  type PostgresSite,
  separateConfiguration,
  stopServersSteps,
} from './plan.ts';
import { checkPeer, testPostgresPort } from './recipe.ts';
import { psqlCommand, querySource, type SourceServer } from './source.ts';
import {
  type ConfiguredPrimitive,
  findDifferingFiles,
  type Preparation,
  type Replacement,
} from '../common/preparation.ts';

export async function preparePostgres(
  replacement: Replacement,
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
  { nodes, stamp }: Replacement,
  { id, parameters }: ConfiguredPrimitive,
): Promise<Result<PostgresSite, string>> {
  const directory = (parameters['pgdata'] ?? '').replace(/\/+$/, '');
  const addresses = await findReplicationAddresses(
    nodes,
    readPostgresAddresses(parameters['addresses'] ?? ''),
  );
  if (!addresses.ok) return addresses;
  const facts = await onBothNodes(nodes, async (node) => {
    const host = await inspectPostgresHost(node);
    if (!host.ok) return host;
    const data = await inspectDirectory(node, host.value, directory);
    const address = addresses.value[node === nodes[0] ? 0 : 1];
    return data.ok ? ok({ host: host.value, data: data.value, address }) : data;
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
        server: withConfigFile(server.value, configFile),
        stamp,
      })
    : server;
}

/** The server reports the agent's own configuration file, which includes the operator's and is not copied. */
function withConfigFile(server: SourceServer, path: string): SourceServer {
  const { settings, files } = server;
  return {
    ...server,
    settings: { ...settings, config_file: path },
    files: [...new Set([path, ...files.filter((file) => file !== settings['config_file'])])],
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
  { nodes }: Replacement,
  { nodes: [{ data: source }, { host }], server, binaries, stamp }: PostgresSite,
  name: string,
): Promise<Result<readonly RecipeStep[], string>> {
  const dropIn = await nodes[1].access.readFile(reloadDropIn(name));
  if (!dropIn.ok) return dropIn;
  const reload =
    dropIn.value === undefined
      ? reloadSteps(host, { name, binaries, directory: source.directory })
      : [];
  const path = server && separateConfiguration(source, server);
  if (path === undefined) return ok(reload);
  const files = await findDifferingFiles(nodes, path);
  if (!files.ok) return files;
  const copy = { kind: 'copy', node: source.node, path, files: files.value } as const;
  const save = saveConfigurationStep(host.node, path, `${stamp}-${name}`);
  return ok(files.value.length === 0 ? reload : [save, copy, ...reload]);
}
