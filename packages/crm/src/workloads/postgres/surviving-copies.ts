/** Chooses between two surviving copies of a database, for which a restored cluster has no record. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  comparePostgresCopies,
  describePostgresLineage,
  parsePostgresLineage,
  type PostgresCopy,
  READ_POSTGRES_LINEAGE,
} from '@holdfast/base/postgres-lineage';
import { type RecipeNode, runScript } from '../../change/nodes.ts';
import type { ConfiguredPrimitive, HostPlan } from '../common/preparation.ts';
import { recordCommand } from './database.ts';
import type { Servers } from './prepare.ts';

export type CopyChoice = Required<Pick<HostPlan, 'losses' | 'crmCommands' | 'advice' | 'notes'>>;

/** Returns undefined for a restored backup, which the agent leaves alone until it is adopted, and without WAL. */
export async function readSurvivingCopy(
  node: RecipeNode,
  { host, data }: Servers,
  { parameters }: ConfiguredPrimitive,
): Promise<Result<PostgresCopy | undefined, string>> {
  const binaries = parameters['bindir'] ?? host.binaries.get(data.version);
  if (binaries === undefined)
    return fail(`${node.name}: install PostgreSQL ${data.version}, which ${data.directory} needs`);
  const script = `set +e; [ ! -e "$1/recovery.signal" ] || exit 0\n${READ_POSTGRES_LINEAGE}\nexit 0`;
  const output = await runScript(node, script, { args: [data.directory, binaries] });
  if (!output.ok) return output;
  const lineage = parsePostgresLineage(output.value);
  return ok(lineage && { ...lineage, node: node.name });
}

/** `requested` is the value of `--data`. A choice that may lose commits needs its own confirmation. */
export function chooseSurvivingCopy(
  { id }: Pick<ConfiguredPrimitive, 'id'>,
  [one, other]: readonly [PostgresCopy, PostgresCopy],
  requested: string | undefined,
): CopyChoice {
  const relation = comparePostgresCopies(one, other);
  const preferred = relation.kind === 'continues' ? relation.current : latestOf(one, other);
  const kept = [one, other].find(({ node }) => node === requested) ?? preferred;
  const dropped = kept === one ? other : one;
  const isLossless =
    relation.kind === 'equal' || (relation.kind === 'continues' && kept === preferred);
  const copies = [one, other].map((copy) => `${copy.node} (${describePostgresLineage(copy)})`);
  const comparison = `${id} has a database on ${copies.join(' and on ')}; ${relation.text}`;
  const alternative = `to keep that of ${dropped.node} instead, add --data ${id}=${dropped.node}`;
  const description = `${dropped.node}: its copy of ${id} will be replaced, and the database loses the commits that ${kept.node} lacks`;
  const token = `${dropped.node}:${id}:timeline-${dropped.timeline}`.replace(/[^\w:.-]/g, '_');
  // An outdated copy is only rewound, but the agent does not believe that of one on a later timeline.
  const canFollow = isLossless && dropped.timeline <= kept.timeline;
  return {
    notes: [`${comparison}.`, `The copy of ${kept.node} is kept; ${alternative}.`],
    losses: isLossless ? [] : [{ description, token }],
    crmCommands: canFollow
      ? [
          recordCommand({ id }, kept.node, 'data', 'complete'),
          recordCommand({ id }, dropped.node, 'data', 'outdated'),
        ]
      : [
          recordCommand({ id }, dropped.node, 'adopt', 'false'),
          recordCommand({ id }, kept.node, 'adopt', 'true'),
        ],
    advice: [`${id} has the database that was found on ${kept.node}.`],
  };
}

/** Of two equal copies, the former primary is kept, because only it has the rows of unlogged tables. */
function latestOf(one: PostgresCopy, other: PostgresCopy): PostgresCopy {
  const [a = '', b = ''] = [one.lastCommit?.time, other.lastCommit?.time];
  return a > b || (a === b && one.wasPrimary) ? one : other;
}
