/**
 * The constraints of a rehearsal or a patch. They are bans, because a preference would not overcome infinite stickiness, and
 * could promote an instance that its agent has not offered. Their IDs differ from those of `crm resource ban`, so that
 * the user's constraints are never replaced.
 */
import {
  changeSection,
  type Cib,
  type Configuration,
  type ManualMove,
  manualMoveConstraint,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import type { Placement } from './placement.ts';

export type Ban = Pick<Placement, 'resource' | 'task'> & { readonly node: string };

export type BanOwner = 'rehearsal' | 'patch';

function isBanId(owner: BanOwner, id = ''): boolean {
  return id.startsWith(`cli-${owner}-`);
}

export function hasBans({ constraints }: Configuration, owner: BanOwner): boolean {
  return constraints.some(({ id }) => isBanId(owner, id));
}

/** Returns the node that a patch's bans exclude. They all name the same one. */
export function patchBannedNode({ constraints }: Configuration): string | undefined {
  const ban = constraints.find(({ id }) => isBanId('patch', id));
  const [condition] = ban?.kind === 'location' ? (ban.rules[0]?.expressions ?? []) : [];
  return condition?.kind === 'attribute' ? condition.value : undefined;
}

/** The bans are lifted when a node fails, so a forecast must not count them. */
export function withoutTemporaryBans(cib: Cib): Cib {
  const { configuration } = cib;
  const constraints = configuration.constraints.filter(
    ({ id }) => !isBanId('rehearsal', id) && !isBanId('patch', id),
  );
  if (constraints.length === configuration.constraints.length) return cib;
  return { ...cib, configuration: { ...configuration, constraints } };
}

export function replaceBans(
  root: XmlElement,
  owner: BanOwner,
  bans: readonly (Ban & { readonly until: string; readonly manual: ManualMove })[],
): XmlElement {
  const added = bans.map(({ resource, task, node, ...terms }, index) => {
    const constraint = `cli-${owner}-${index + 1}-${resource}`;
    const role = task === 'promote' ? 'Promoted' : 'Started';
    return manualMoveConstraint({
      constraint,
      rule: `${constraint}-rule`,
      resource,
      role,
      node,
      score: '-INFINITY',
      ...terms,
    });
  });
  return changeSection(root, 'constraints', (section) =>
    withChildren(section, [
      ...section.children.filter(
        (each) => each.kind !== 'element' || !isBanId(owner, each.attributes['id']),
      ),
      ...added,
    ]),
  );
}
