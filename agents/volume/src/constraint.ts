/** Maintains the fence-peer handler's constraint, which allows only one node to be promoted. */
import { describeFailedCommand } from '@holdfast/agent';
import { readXmlTags } from '@holdfast/agent/xml';
import type { VolumeContext } from './parameters.ts';

/** The agent keeps a `copy` of the handler's constraint while it removes the `original`. */
type Kind = 'original' | 'copy';

export type Constraints = {
  readonly clone: string;
  /** For each constraint, the node that may be promoted, or undefined if the constraint does not exist. */
  readonly owners: Readonly<Record<Kind, string | undefined>>;
};

const KINDS: readonly Kind[] = ['original', 'copy'];
const NO_SUCH_OBJECT = 105;

async function cibadmin({ run }: VolumeContext, ...words: readonly string[]): Promise<string> {
  const ran = await run(['cibadmin', ...words]);
  const mayBeMissing = words[0] === '--query' || words[0] === '--delete';
  if (ran.code === 0 || (ran.code === NO_SUCH_OBJECT && mayBeMissing)) return ran.stdout;
  throw new Error(`cannot update the fence-peer constraint: ${describeFailedCommand(ran)}`);
}

function prefixOf({ parameters }: VolumeContext, kind: Kind): string {
  return `drbd-fence-by-handler-${parameters.drbd_resource}${kind === 'copy' ? '-copy' : ''}`;
}

function xpathOf(context: VolumeContext, clone: string, kind: Kind): string {
  return `//rsc_location[@id='${prefixOf(context, kind)}-${clone}']`;
}

/** Unlike `readConstraints`, this needs no XPath query, so it is cheap enough for every monitor. */
export async function mayHaveConstraints(context: VolumeContext): Promise<boolean> {
  const section = await cibadmin(context, '--query', '--scope', 'constraints');
  const prefix = `${prefixOf(context, 'original')}-`;
  return readXmlTags(section, 'rsc_location').some(({ attributes }) =>
    attributes['id']?.startsWith(prefix),
  );
}

export async function readConstraints(context: VolumeContext): Promise<Constraints> {
  const parents = `//*[self::clone or self::master][.//primitive[@id='${context.resource}']]`;
  const found = await cibadmin(context, '--query', '--no-children', '--xpath', parents);
  const clone = readXmlTags(found, 'clone', 'master')[0]?.attributes['id'];
  if (clone === undefined) throw new Error(`${context.resource} is not in a clone`);
  const ownerOf = async (kind: Kind): Promise<string | undefined> => {
    const xml = await cibadmin(context, '--query', '--xpath', xpathOf(context, clone, kind));
    return readXmlTags(xml, 'expression')[0]?.attributes['value'];
  };
  return { clone, owners: { original: await ownerOf('original'), copy: await ownerOf('copy') } };
}

/** Creates a constraint that allows only this node to be promoted, unless it exists. */
export async function createConstraint(
  context: VolumeContext,
  { clone, owners }: Constraints,
  kind: Kind,
): Promise<void> {
  const prefix = prefixOf(context, kind);
  for (const each of KINDS) {
    const owner = owners[each] ?? context.node;
    if (owner !== context.node)
      throw new Error(`${prefixOf(context, each)}-${clone} allows only ${owner} to be promoted`);
  }
  if (owners[kind] !== undefined) return;
  const xml = `<rsc_location rsc="${clone}" id="${prefix}-${clone}">
  <rule role="Master" score="-INFINITY" id="${prefix}-rule-${clone}">
    <expression attribute="#uname" operation="ne" value="${context.node}" id="${prefix}-expr-${clone}"/>
  </rule>
</rsc_location>`;
  await cibadmin(context, '--create', '--scope', 'constraints', '--xml-text', xml);
}

/** Deletes a constraint, unless its owner has changed since it was read. */
export async function deleteConstraint(
  context: VolumeContext,
  { clone, owners }: Constraints,
  kind: Kind,
): Promise<void> {
  const owner = owners[kind];
  if (owner === undefined) return;
  const xpath = `${xpathOf(context, clone, kind)}[.//expression[@value='${owner}']]`;
  await cibadmin(context, '--delete', '--xpath', xpath);
}

export async function removePeerConstraint(context: VolumeContext): Promise<void> {
  const constraints = await readConstraints(context);
  for (const kind of KINDS) {
    const owner = constraints.owners[kind] ?? context.node;
    if (owner === context.node) continue;
    await deleteConstraint(context, constraints, kind);
    context.log(
      'warning',
      `${owner} has newer data, but resume-policy=always overrides its constraint`,
    );
  }
}

/** The unfence handler removes this constraint like its own. */
export async function addOwnConstraint(context: VolumeContext): Promise<void> {
  await createConstraint(context, await readConstraints(context), 'original');
}

/** Commits an empty change, which succeeds only when every member has the whole configuration on disk. */
export async function awaitStoredConstraints(context: VolumeContext): Promise<void> {
  await cibadmin(context, '--bump');
}
