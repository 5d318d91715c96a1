/**
 * Implements `commit confirmed`: changes that are rolled back unless they are confirmed in time.
 *
 * The undo information is stored in attributes of `<cib>`, so any member that has such a change, whether from its
 * disk or from another member, can roll it back. As in `apply-proposals.ts`, members that use the same protocol
 * version must produce the same document.
 */
import {
  applyCibChange,
  changeChild,
  type CibChange,
  cibChangeBetween,
  cibChangeReferenceFault,
  cibConfigurationElement,
  isEmptyCibChange,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';

/** Attribute that holds the confirmation deadline, as wall-clock time in milliseconds. */
const UNTIL = 'confirm-until';
const COMMITS = 'unconfirmed-commits';

type UnconfirmedCommit = {
  readonly user: string;
  /** The node that received the request. */
  readonly origin: string;
  /** The change to `<configuration>` that reverts the commit. */
  readonly undo: CibChange;
};

export function withoutUnconfirmedCommits(root: XmlElement): XmlElement {
  const { [UNTIL]: until, [COMMITS]: commits, ...attributes } = root.attributes;
  return until === undefined && commits === undefined ? root : { ...root, attributes };
}

/** Returns the confirmation deadline in milliseconds, or undefined if no change is awaiting confirmation. */
export function unconfirmedUntilMs({ attributes }: XmlElement): number | undefined {
  const until = attributes[UNTIL];
  return until === undefined ? undefined : Number(until);
}

/** Returns the authors of the unconfirmed changes, such as `root on haone`. */
export function unconfirmedCommitters(root: XmlElement): readonly string[] {
  return [...new Set(commitsIn(root).map(({ user, origin }) => `${user} on ${origin}`))];
}

/**
 * Returns `after` with the information needed to roll back to `before`. Earlier unconfirmed changes take on the new
 * deadline.
 */
export function markUnconfirmedCommit(
  before: XmlElement,
  after: XmlElement,
  { untilMs, user, origin }: Omit<UnconfirmedCommit, 'undo'> & { readonly untilMs: number },
): XmlElement {
  const undo = cibChangeBetween(cibConfigurationElement(after), cibConfigurationElement(before));
  const commits = [...commitsIn(before), { user, origin, undo }];
  return withAttributes(after, { [UNTIL]: String(untilMs), [COMMITS]: JSON.stringify(commits) });
}

/**
 * Rolls back the unconfirmed changes. Returns the resulting CIB and the IDs of the objects that were not rolled back
 * because they have since been changed again.
 */
export function undoUnconfirmedCommits(root: XmlElement): {
  readonly root: XmlElement;
  readonly kept: readonly string[];
} {
  let configuration = cibConfigurationElement(root);
  const kept: string[] = [];
  for (const { undo } of commitsIn(root).reverse()) {
    const undone = applyPossibleChange(configuration, undo);
    configuration = undone.configuration;
    kept.push(...undone.kept);
  }
  const changed = changeChild(root, 'configuration', () => configuration);
  return { root: withoutUnconfirmedCommits(changed), kept };
}

function commitsIn({ attributes }: XmlElement): UnconfirmedCommit[] {
  return JSON.parse(attributes[COMMITS] ?? '[]') as UnconfirmedCommit[];
}

/** Applies the whole change or, if later changes conflict with it, as much of it as possible. */
function applyPossibleChange(
  before: XmlElement,
  change: CibChange,
): { readonly configuration: XmlElement; readonly kept: readonly string[] } {
  const whole = applySoundChange(before, change);
  if (whole !== undefined) return { configuration: whole, kept: [] };
  let configuration = before;
  let open = separateObjects(change);
  // Repeat until no progress is made, because an object must be removed before, and added after, any object that it
  // references.
  for (let left = Infinity; open.length < left;) {
    left = open.length;
    open = open.filter((part) => {
      const next = applySoundChange(configuration, part.change);
      configuration = next ?? configuration;
      return next === undefined;
    });
  }
  return { configuration, kept: open.map(({ id }) => id) };
}

function applySoundChange(configuration: XmlElement, change: CibChange): XmlElement | undefined {
  const changed = applyCibChange(configuration, change);
  if (!changed.ok || cibChangeReferenceFault(changed.value, change) !== undefined) return undefined;
  return changed.value;
}

type ObjectChange = { readonly id: string; readonly change: CibChange };

/** Splits a change into one change per object in each section. */
function separateObjects({ children = [], ...rest }: CibChange): readonly ObjectChange[] {
  const parts = children.flatMap((section): readonly ObjectChange[] => {
    if (section.kind !== 'change') return [{ id: section.child, change: { children: [section] } }];
    const { children: objects = [], ...own } = section.change;
    const within = (id: string, change: CibChange): ObjectChange => ({
      id,
      change: { children: [{ ...section, change }] },
    });
    return [
      ...objects.map((object) => within(object.child.replace(/^\S+ /, ''), { children: [object] })),
      ...(isEmptyCibChange(own) ? [] : [within(section.child, own)]),
    ];
  });
  return isEmptyCibChange(rest) ? parts : [...parts, { id: 'configuration', change: rest }];
}
