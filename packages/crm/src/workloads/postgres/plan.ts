/** Plans a PostgreSQL primary, its standby and an address from what was found on the two nodes. */
import { posix } from 'node:path';
import { fail, formatPostgresAddresses, ok, type Result, SECRET_IN_FILE } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { formatVolumeBytes } from '../volume/text.ts';
import {
  addressHolder,
  addressId,
  addressObjects,
  objectId,
  type CrmObject,
  findIdConflicts,
  findValueConflicts,
  primitiveObject,
  promotionObjects,
} from '../common/objects.ts';
import type { DataLoss } from '../../change/plan.ts';
import type { RecipePlan, RecipeStep } from '../common/plan.ts';
import { contentWarnings } from './contents.ts';
import {
  allowReplicationStep,
  freeDirectoryStep,
  keepDirectoryStep,
  neededSettings,
  saveConfigurationStep,
  savedDirectory,
  stopServerSteps,
} from './handover.ts';
import type { PostgresHost, PostgresInstance } from './instances.ts';
import { isStoredPassword } from './password.ts';
import { psqlCommand, type SourceServer } from './source.ts';
import { reloadSteps, rotatedLogFile } from './host-tools.ts';
import { sharedFilesAdvice, sharedFilesMeta } from '../common/shared-files.ts';
import type { PostgresAnswers } from './questions.ts';

export type PostgresNodeFacts = {
  readonly host: PostgresHost;
  /** The node's own address, which replication uses. */
  readonly address: string;
  /** The directory that will hold the data on this node. */
  readonly data: PostgresInstance;
};

export type PostgresFacts = PostgresSite & {
  readonly cib: XmlElement;
  readonly answers: PostgresAnswers;
};

export type PostgresSite = {
  /** The node that has or creates the database comes first. */
  readonly nodes: readonly [PostgresNodeFacts, PostgresNodeFacts];
  readonly binaries: string;
  readonly port: number;
  /** The existing server, or undefined if a new database is created. */
  readonly server: SourceServer | undefined;
  /** A time stamp that makes the names of backups unique. */
  readonly stamp: string;
};

export function planPostgres(facts: PostgresFacts): Result<RecipePlan, readonly string[]> {
  const { cib, nodes, server, stamp } = facts;
  const { name, address, password } = facts.answers;
  const [{ data: first }] = nodes;
  const objects = postgresObjects(facts);
  const errors = [
    ...nodes.flatMap((node) => findNodeErrors(facts, node)),
    ...findPasswordErrors(facts, password),
    ...findValueConflicts(cib, [...address, first.directory]),
    ...findIdConflicts(cib, objects),
  ];
  if (errors.length > 0) return fail(errors);
  const psql = psqlCommand(
    facts.binaries,
    facts.port,
    server === undefined ? '' : first.socketDirectory,
  );
  const needsPassword = server?.storedPassword === '';
  return ok({
    steps: [
      { kind: 'secret', resource: name },
      ...(needsPassword ? [{ kind: 'password', node: first.node, psql } as const] : []),
      ...nodes.flatMap((node) => nodeSteps(facts, node)),
      ...(server === undefined ? [] : configurationSteps(facts, server)),
      { kind: 'configure', objects },
    ],
    losses: nodes.flatMap(({ data }) => (isKept(facts, data) ? [] : directoryLoss(data, stamp))),
    warnings:
      server === undefined
        ? []
        : [...restartWarnings(first, server), ...contentWarnings(server.contents)],
    goal: {
      replicated: name,
      clone: `${name}-clone`,
      dependents: address.map((_, index) => addressId(name, index)),
      replica: { kind: 'postgres', psql },
    },
    ...(server === undefined ? {} : { originalNode: first.node }),
    summary: [...summaryLines(facts), ...sharedFilesAdvice(facts.answers, name)],
  });
}

/** Returns true if the directory holds the existing database or a standby of it. */
export function isKept(
  { server, nodes: [{ data: source }] }: Pick<PostgresFacts, 'server' | 'nodes'>,
  data: PostgresInstance,
): boolean {
  const isItsStandby = data.isStandby && data.system === source.system;
  return server !== undefined && (data === source || isItsStandby);
}

/** Returns Debian's configuration directory of the existing server, or undefined if its files are in the data. */
export function separateConfiguration(
  source: PostgresInstance,
  { settings }: SourceServer,
): string | undefined {
  const directory = posix.dirname(settings['config_file'] ?? '');
  return directory === `/etc/postgresql/${source.debianCluster}` ? directory : undefined;
}

/** Returns the other servers of a node that have the port or the configuration directory that the cluster needs. */
export function findCompetitors(
  { host, data }: Pick<PostgresNodeFacts, 'host' | 'data'>,
  port: number,
  debianCluster: string,
): readonly PostgresInstance[] {
  return host.instances.filter(
    (each) =>
      each !== data &&
      ((each.port === port && (each.isRunning || each.isAutomatic || each.isUnitEnabled)) ||
        (debianCluster !== '' && each.debianCluster === debianCluster)),
  );
}

function competitors(facts: PostgresSite, node: PostgresNodeFacts): readonly PostgresInstance[] {
  return findCompetitors(node, facts.port, facts.nodes[0].data.debianCluster);
}

export function findNodeErrors(facts: PostgresSite, node: PostgresNodeFacts): readonly string[] {
  const { port, server } = facts;
  const { host, data } = node;
  const { directory } = data;
  const isReplaced = !isKept(facts, data);
  const neededBytes = isReplaced ? (server?.sizeBytes ?? 0) : 0;
  const hasPort = (each: PostgresInstance): boolean => each.isRunning && each.port === port;
  const checks = [
    [
      host.listeningPorts.includes(port) && !host.instances.some(hasPort),
      `another program listens on port ${port}; stop it or choose another --port`,
    ],
    [
      data.parent === 'read-only',
      `the agent keeps files in ${posix.dirname(directory)}; make that directory writable for postgres`,
    ],
    [
      isReplaced && data.isMountPoint,
      `${directory} is a mount point, so it cannot be moved aside; mount the disk on a parent directory instead`,
    ],
    [
      data.isManagedByPatroni,
      `Patroni manages ${directory}; stop and disable Patroni, and remove patroni.dynamic.json`,
    ],
    [
      data.freeBytes < neededBytes,
      `the copy needs ${formatVolumeBytes(neededBytes)} in ${directory}, but only ${formatVolumeBytes(data.freeBytes)} are free`,
    ],
  ] as const;
  const fix =
    server === undefined
      ? `replicate it with --data ${host.node}, or choose another --port`
      : 'move it to another port and cluster name';
  return [
    ...checks.filter(([applies]) => applies).map(([, error]) => error),
    ...competitors(facts, node)
      .filter(({ content }) => content === 'database')
      .map(
        (each) =>
          `the server of ${each.directory} (port ${each.port ?? port}) has data, and would have to be stopped; ${fix}`,
      ),
  ].map((error) => `${host.node}: ${error}`);
}

/** An existing password is never replaced, because clients may depend on it. */
function findPasswordErrors({ server, nodes }: PostgresFacts, password: string): readonly string[] {
  const stored = server?.storedPassword ?? '';
  return stored === '' || isStoredPassword(stored, password)
    ? []
    : [
        `${nodes[0].host.node}: the role postgres has a different password; enter that one, or change it first with \\password in psql`,
      ];
}

export function stopServersSteps(
  facts: PostgresSite,
  node: PostgresNodeFacts,
): readonly RecipeStep[] {
  return [...competitors(facts, node), node.data].flatMap((each) =>
    stopServerSteps(each, node.host.binaries.get(each.version) ?? facts.binaries),
  );
}

function nodeSteps(facts: PostgresFacts, node: PostgresNodeFacts): readonly RecipeStep[] {
  const { data, host } = node;
  const { answers, binaries, stamp } = facts;
  return [
    ...reloadSteps(host, { name: answers.name, binaries, directory: data.directory }),
    ...stopServersSteps(facts, node),
    (isKept(facts, data) ? keepDirectoryStep : freeDirectoryStep)(data, stamp),
  ];
}

/** Debian keeps the configuration outside the data directory, so a base backup does not copy it. */
function configurationSteps(facts: PostgresFacts, server: SourceServer): readonly RecipeStep[] {
  const { nodes, stamp } = facts;
  const [{ data: source }, { data: peer }] = nodes;
  const addresses = nodes.map(({ address }) => address);
  const allow = allowReplicationStep({ source, server, addresses, stamp });
  const path = separateConfiguration(source, server);
  if (path !== undefined)
    return [
      allow,
      saveConfigurationStep(peer.node, path, stamp),
      {
        ...{ kind: 'copy', node: source.node, path },
        files: server.files.filter((file) => file.startsWith(`${path}/`)),
      },
    ];
  // An existing standby has its own files, which need the same additions.
  return isKept(facts, peer)
    ? [allow, allowReplicationStep({ source: peer, server, addresses, stamp })]
    : [allow];
}

export function directoryLoss(data: PostgresInstance, stamp: string): readonly DataLoss[] {
  const { node, directory, content, version, system, sizeBytes } = data;
  if (content === 'none' || content === 'pristine-database') return [];
  const [what, token] =
    content === 'files'
      ? ['files that are not a database', `files:${posix.basename(directory)}`]
      : [`a PostgreSQL ${version} database with the identifier ${system}`, `postgres:${system}`];
  const description = `${node}: ${directory} (${formatVolumeBytes(sizeBytes)}) contains ${what}, which will be replaced and kept in ${savedDirectory(directory, stamp)}`;
  return [{ description, token: `${node}:${token}`.replace(/[^\w:.-]/g, '_') }];
}

function restartWarnings(source: PostgresInstance, server: SourceServer): readonly string[] {
  const opensAddresses = neededSettings(server.settings).some(
    ([name]) => name === 'listen_addresses',
  );
  return [
    `${source.node}: the server of ${source.directory} will be restarted, which disconnects its clients`,
    ...(opensAddresses ? ['the server will listen on all addresses of both nodes'] : []),
    ...(source.content === 'pristine-database'
      ? [`${source.node}: the database has no tables; check that --data names the right node`]
      : []),
  ];
}

function summaryLines({
  answers,
  port,
  server,
  nodes,
  binaries,
}: PostgresFacts): readonly string[] {
  const [{ host, data }] = nodes;
  const reload = host.hasDebianTools
    ? 'systemctl reload postgresql'
    : `sudo -u postgres ${binaries}/pg_ctl reload -D ${data.directory}`;
  const { address, name } = answers;
  return [
    `The standby streams ${answers.synchronous === 'no' ? 'asynchronously' : 'synchronously'}. Clients connect with:`,
    `  psql "host=${address[0] ?? ''} port=${port} user=postgres dbname=postgres"`,
    server === undefined
      ? "Password logins are accepted from the nodes' subnets."
      : `Each client needs an entry in ${server.settings['hba_file'] ?? ''} on both nodes.`,
    `To reload the configuration, run ${reload} on both nodes. To restart, run crm resource restart ${name}-clone.`,
    `To test a switchover, run crm --wait resource move ${name}-clone NODE, and then crm resource clear ${name}-clone.`,
  ];
}

function postgresObjects(facts: PostgresFacts): readonly CrmObject[] {
  const { cib, answers, nodes, server, binaries, port } = facts;
  const { name, address } = answers;
  const [{ data }] = nodes;
  const configFile = server?.settings['config_file'];
  const addresses = addressObjects(cib, name, address);
  const holder = addressHolder(name, addresses.map(objectId));
  return [
    primitiveObject(cib, {
      id: name,
      agent: 'ocf:holdfast:postgres',
      parameters: {
        pgdata: data.directory,
        config_file: configFile === `${data.directory}/postgresql.conf` ? undefined : configFile,
        bindir: binaries,
        log_file: nodes.every(({ host }) => host.hasDebianTools)
          ? rotatedLogFile(name, data)
          : undefined,
        port: String(port),
        synchronous: String(answers.synchronous !== 'no'),
        synchronous_strict: answers.synchronous === 'strict' ? 'true' : undefined,
        create_on: server === undefined ? data.node : undefined,
        password: SECRET_IN_FILE,
        addresses: formatPostgresAddresses(nodes.map((node) => [node.host.node, node.address])),
      },
      meta: sharedFilesMeta(answers),
      operations: [
        ['start', 120],
        ['stop', 60],
        ['promote', 120],
        ['demote', 120],
        ['notify', 60],
        ['monitor', 30, 'interval=2s', 'role=Promoted'],
        ['monitor', 30, 'interval=3s', 'role=Unpromoted'],
      ],
    }),
    ...addresses,
    ...holder.objects,
    ...promotionObjects(name, `${name}-clone`, holder.id, 'after-demotion'),
  ];
}
