/** Warnings about defaults that crmsh 5 writes into a new resource, and that scripts may therefore rely on. */
import { listOf } from '@holdfast/base';
import {
  type Constraint,
  metaAttributesOf,
  readConfiguration,
  writtenMetaOption,
  type XmlElement,
} from '@holdfast/cib';
import { cibSectionElements } from '@holdfast/crm-language';

export function crmshDefaultNote(what: string): string {
  return `unlike crmsh 5, Holdfast does not add ${what}`;
}

/** Returns at most one warning, for the clones whose missing `interleave` did not yet matter in `before`. */
export function interleaveWarnings(cib: XmlElement, before?: XmlElement): readonly string[] {
  const all = clonesWithoutInterleave(cib);
  const known = before && all.length > 0 ? clonesWithoutInterleave(before) : [];
  const ids = all.filter((id) => !known.includes(id));
  if (ids.length === 0) return [];
  return [
    `${listOf(ids)}: constraints between clones do not pair the instances on each node (${crmshDefaultNote('interleave=true')}); set interleave to true or false`,
  ];
}

/** The option has an effect only in a constraint between clones. */
function clonesWithoutInterleave(cib: XmlElement): readonly string[] {
  const elements = cibSectionElements(cib, 'resources');
  if (elements.filter(({ name }) => /^(clone|master)$/.test(name)).length < 2) return [];
  const { configuration } = readConfiguration(cib);
  const clones = configuration.resources.filter(({ kind }) => kind === 'clone');
  const ids = new Set<string>(clones.map(({ id }) => id));
  const affected = new Set(configuration.constraints.flatMap((each) => affectedClones(each, ids)));
  return clones
    .filter(({ id }) => affected.has(id))
    .filter(
      (each) =>
        writtenMetaOption(metaAttributesOf(configuration, each), 'interleave') === undefined,
    )
    .map(({ id }) => id);
}

function affectedClones(constraint: Constraint, clones: ReadonlySet<string>): readonly string[] {
  if (constraint.kind !== 'order' && constraint.kind !== 'colocation') return [];
  const { what } = constraint;
  const related = (ids: readonly string[]): readonly string[] => {
    const found = [...new Set(ids)].filter((id) => clones.has(id));
    return found.length > 1 ? found : [];
  };
  if (what.kind === 'sets') return related(what.sets.flatMap(({ resources }) => resources));
  // Starts use the option of `then`, and stops that of `first`. A colocation uses only that of the dependent.
  return 'first' in what
    ? related([what.first, what.then])
    : related([what.dependent, what.primary]).slice(0, 1);
}
