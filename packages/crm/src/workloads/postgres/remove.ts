/** Plans the removal of a PostgreSQL pair. Both data directories stay as the agent has left them. */
import { ok, shellLine } from '@holdfast/base';
import { postgresMarksOf } from '@holdfast/base/postgres-marks';
import type { Cluster } from '@holdfast/status';
import { probeNode, type RecipeNode } from '../../change/nodes.ts';
import { RELOAD_SYSTEMD, reloadDropIn } from './host-tools.ts';
import type { ConfiguredPrimitive } from '../common/preparation.ts';
import { type PlannedPart, type RemovalContext, stepOnBothNodes } from '../common/removal.ts';

export type DatabaseCopy = {
  readonly node: string;
  readonly isOutdated: boolean;
  /** 0 if the control file is unreadable. */
  readonly timeline: number;
  readonly wasPrimary: boolean;
};

const READ_CONTROL = `"$1" "$2" | sed -n "s/^Database cluster state:/state=/p; s/^Latest checkpoint's TimeLineID:/timeline=/p"`;
const DROP_SLOTS = `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name ~ '^holdfast_'`;

export function postgresRemoval(
  { nodes }: RemovalContext,
  primitive: ConfiguredPrimitive,
): PlannedPart {
  const { pgdata = '' } = primitive.parameters;
  return ok({
    lastSteps: stepOnBothNodes(nodes, "remove the agent's password file and the reload command", [
      shellLine('rm', '-f', postgresMarksOf(pgdata).passwords, reloadDropIn(primitive.id)),
      RELOAD_SYSTEMD,
    ]),
    locateData: async (stopped) => {
      const newest = newestDatabase(
        await Promise.all(nodes.map((node) => readCopy(node, primitive, stopped))),
      );
      return [
        newest === undefined
          ? `The data is in ${pgdata} on both nodes, but the newer copy is unknown; compare them with pg_controldata.`
          : `The data is in ${pgdata} on ${newest}. The copy on the other node may be older.`,
        `To use it without the cluster, run on ${newest ?? 'one node'}:`,
        ...startCommands(primitive).map((line) => `  ${line}`),
        "The last command drops the standby's slot, which would retain WAL until the disk is full. If commits wait, clear synchronous_standby_names.",
      ];
    },
  });
}

/** A primary that has crashed still looks like one after a failover, but its timeline is older. */
export function newestDatabase(copies: readonly DatabaseCopy[]): string | undefined {
  const complete = copies.filter(({ isOutdated }) => !isOutdated);
  const latest = complete.filter(({ timeline }) =>
    complete.every((each) => each.timeline > 0 && each.timeline <= timeline),
  );
  const [only, other] = latest.length > 1 ? latest.filter(({ wasPrimary }) => wasPrimary) : latest;
  return other === undefined ? only?.node : undefined;
}

async function readCopy(
  node: RecipeNode,
  primitive: ConfiguredPrimitive,
  { nodes }: Cluster,
): Promise<DatabaseCopy> {
  const { id, parameters } = primitive;
  const control = await probeNode(node, READ_CONTROL, [
    program(primitive, 'pg_controldata'),
    parameters['pgdata'] ?? '',
  ]);
  const field = (key: string): string => (control.ok ? control.value.first(key) : '');
  const record = nodes
    .find(({ name }) => name === node.name)
    ?.attributes.get(`postgres-${id}-data`);
  return {
    node: node.name,
    isOutdated: record === 'outdated',
    timeline: Number(field('timeline')),
    wasPrimary: ['shut down', 'shutting down', 'in production'].includes(field('state')),
  };
}

function startCommands(primitive: ConfiguredPrimitive): readonly string[] {
  const { pgdata = '', port = '5432', config_file: file } = primitive.parameters;
  const debianCluster = /^\/etc\/postgresql\/([^/]+)\/([^/]+)\//.exec(file ?? '')?.slice(1);
  const asPostgres = (name: string, ...args: readonly string[]): string =>
    shellLine('runuser', '-u', 'postgres', '--', program(primitive, name), ...args);
  const options = shellLine(
    '-p',
    port,
    ...(file === undefined ? [] : ['-c', `config_file=${file}`]),
  );
  return [
    shellLine('rm', '-f', `${pgdata}/standby.signal`),
    debianCluster === undefined
      ? asPostgres('pg_ctl', '-D', pgdata, '-l', `${pgdata}.log`, '-o', options, 'start')
      : `${shellLine('pg_ctlcluster', ...debianCluster, 'start')}  # to start it at boot, write auto to start.conf`,
    `${asPostgres('psql', '-p', port)} -c "${DROP_SLOTS}"`,
  ];
}

function program({ parameters: { bindir } }: ConfiguredPrimitive, name: string): string {
  return bindir === undefined ? name : `${bindir}/${name}`;
}
