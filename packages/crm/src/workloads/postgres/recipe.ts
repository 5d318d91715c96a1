/** The recipe `crm setup postgres`: inspects both nodes and passes the findings to the planner. */
import { fail, ok, postgresInstallAdvice, type Result } from '@holdfast/base';
import { formatVolumeBytes } from '../volume/text.ts';
import { checkFloatingAddresses } from '../common/address.ts';
import { type NodePair, onBothNodes, type RecipeNode, startingWith } from '../../change/nodes.ts';
import { backupStamp, type PlanningContext, type RecipePlan } from '../common/plan.ts';
import { type PortFindings, testPort } from '../common/port-test.ts';
import { inspectReachableLink } from '../common/replication/reachable.ts';
import {
  inspectDirectory,
  inspectPostgresHost,
  type PostgresHost,
  type PostgresInstance,
} from './instances.ts';
import {
  isKept,
  planPostgres,
  type PostgresFacts,
  type PostgresSite,
  separateConfiguration,
} from './plan.ts';
import { checkCopyRequirements, psqlCommand, querySource, type SourceServer } from './source.ts';
import type { Given } from '../common/answers.ts';
import type { PostgresAnswers } from './questions.ts';

type HostPair = readonly [PostgresHost, PostgresHost];

/** The database that the cluster will run. */
type Database = Pick<PostgresFacts, 'binaries' | 'port' | 'server'> & {
  readonly directory: string;
};

const VERSION_MIN = 14;

export async function listDatabases(
  nodes: NodePair,
  { data }: Given<PostgresAnswers>,
): Promise<readonly string[]> {
  if (data !== undefined) return [];
  const hosts = await onBothNodes(nodes, inspectPostgresHost);
  const instances = hosts.ok ? hosts.value.flatMap((host) => host.instances) : [];
  return instances
    .filter(({ version }) => version !== '')
    .map((each) => `${each.node}: ${describeInstance(each)}`);
}

function describeInstance(instance: PostgresInstance): string {
  const { directory, version, content, sizeBytes, isRunning, port } = instance;
  const size = content === 'pristine-database' ? 'empty' : formatVolumeBytes(sizeBytes);
  const state = isRunning ? `running on port ${port ?? ''}` : 'stopped';
  return `${directory} (PostgreSQL ${version}, ${size}, ${state})`;
}

export async function inspectAndPlan(
  context: PlanningContext<PostgresAnswers>,
): Promise<Result<RecipePlan, readonly string[]>> {
  const nodes = startingWith(context.nodes, context.answers.data);
  const ordered = { ...context, nodes };
  const inspected = await inspectReachableLink(ordered, 'PostgreSQL', async (replication) => {
    const facts = await inspectNodes(ordered, replication.addresses);
    if (!facts.ok) return facts;
    return ok({
      ...replication,
      facts: facts.value,
      port: await testPostgresPort(nodes, facts.value),
    });
  });
  if (!inspected.ok) return fail([inspected.fault]);
  const { facts, port, notes, warnings } = inspected.value;
  const plan = planPostgres(facts);
  const errors = [
    ...port.errors,
    ...(await checkPeer(nodes[1], facts)),
    ...(await checkFloatingAddresses(nodes, context.answers.address)),
  ];
  if (!plan.ok || errors.length > 0) return fail([...(plan.ok ? [] : plan.fault), ...errors]);
  return ok({
    ...plan.value,
    notes,
    warnings: [...plan.value.warnings, ...port.warnings, ...warnings],
  });
}

/** A server that already listens on the port answers the test itself. */
export function testPostgresPort(
  nodes: NodePair,
  { port, nodes: [one, other] }: PostgresSite,
): Promise<PortFindings> {
  const addresses = [one.address, other.address] as const;
  return testPort(nodes, { user: 'PostgreSQL', port, addresses, mayBeInUse: true });
}

async function inspectNodes(
  context: PlanningContext<PostgresAnswers>,
  addresses: readonly [string, string],
): Promise<Result<PostgresFacts, string>> {
  const { nodes, cib, answers } = context;
  const hosts = await onBothNodes(nodes, inspectPostgresHost);
  if (!hosts.ok) return hosts;
  const database =
    answers.data === 'new'
      ? chooseNewDatabase(hosts.value, answers)
      : await findExistingDatabase(nodes[0], hosts.value, Number(answers.port));
  if (!database.ok) return database;
  const facts = await onBothNodes(nodes, async (node) => {
    const index = node === nodes[0] ? 0 : 1;
    const host = hosts.value[index];
    const data = await inspectDirectory(node, host, database.value.directory);
    return data.ok ? ok({ host, address: addresses[index], data: data.value }) : data;
  });
  if (!facts.ok) return facts;
  return ok({ ...database.value, cib, answers, nodes: facts.value, stamp: backupStamp() });
}

function chooseNewDatabase(
  [one, other]: HostPair,
  answers: PostgresAnswers,
): Result<Database, string> {
  const [newest] = [...one.binaries]
    .filter(
      ([version, path]) => Number(version) >= VERSION_MIN && other.binaries.get(version) === path,
    )
    .toSorted(([a], [b]) => Number(b) - Number(a));
  if (newest === undefined) {
    const installed = [one, other].map(
      (host) =>
        `${[...host.binaries].map(([version, path]) => `${version} (${path})`).join(', ')} on ${host.node}`,
    );
    return fail(
      `both nodes need the same major version of PostgreSQL, ${VERSION_MIN} or later, in the same directory; found ${installed.join(' and ')}`,
    );
  }
  const directory = `${one.home}/${answers.name}`;
  return ok({ directory, binaries: newest[1], port: Number(answers.port), server: undefined });
}

async function findExistingDatabase(
  node: RecipeNode,
  [host, peer]: HostPair,
  port: number,
): Promise<Result<Database, string>> {
  const source = host.instances.find((each) => each.isRunning && each.port === port);
  if (source === undefined) {
    const found = host.instances.map(describeInstance).join(', ') || 'no data directory';
    return fail(
      `${host.node}: no server runs on port ${port}; start it, or specify its --port. Found: ${found}`,
    );
  }
  const { directory, version } = source;
  if (source.isStandby)
    return fail(`${host.node}: ${directory} is a standby; name the primary's node with --data`);
  if (Number(version) < VERSION_MIN)
    return fail(
      `${host.node}: PostgreSQL ${version} is too old; upgrade to ${VERSION_MIN} or later`,
    );
  const binaries = host.binaries.get(version);
  if (binaries === undefined || peer.binaries.get(version) !== binaries) {
    const lacking = binaries === undefined ? host : peer;
    return fail(
      `${lacking.node}: the package of PostgreSQL ${version} is not installed; ${postgresInstallAdvice(lacking.family, version, binaries)}`,
    );
  }
  const server = await querySource(node, psqlCommand(binaries, port, source.socketDirectory));
  if (!server.ok) return server;
  const error = checkFileLocations(source, server.value);
  return error === undefined
    ? ok({ directory, binaries, port, server: server.value })
    : fail(error);
}

/** Returns an error if a file that the recipe edits is outside the directories that reach the other node. */
function checkFileLocations(source: PostgresInstance, server: SourceServer): string | undefined {
  const { config_file: configFile = '', hba_file: hbaFile = '' } = server.settings;
  const copied = separateConfiguration(source, server) ?? source.directory;
  const outside = [configFile, hbaFile].find((file) => !file.startsWith(`${copied}/`));
  return outside === undefined
    ? undefined
    : `${source.node}: ${outside} is not in ${copied}; move it there, or follow docs/operate/postgres.md`;
}

export async function checkPeer(peer: RecipeNode, facts: PostgresSite): Promise<readonly string[]> {
  const { server, nodes } = facts;
  if (server === undefined) return [];
  const [{ data: source }, { data }] = nodes;
  const copied = [source.directory, separateConfiguration(source, server) ?? source.directory];
  return checkCopyRequirements(peer, { server, copied, hasStandby: isKept(facts, data) });
}
