/** Converts a user's request into a change that lists every affected attribute and node explicitly. */
import { fail, type NodeName, ok, type Result } from '@holdfast/base';
import {
  compilePosixRegex,
  namesMatchingPattern,
  PATTERN_STEPS_MAX,
  POSIX_REGEX_LIMITS,
} from '@holdfast/cib';
import type { AttributeChange, DampeningChange } from './change.ts';
import {
  attributeSettings,
  type AttributeTable,
  changeAttributes,
  newestAttribute,
  usedAttributeNames,
} from './table.ts';

export type AttributeRequest =
  | {
      readonly kind: 'set';
      readonly name:
        | { readonly exact: string }
        | { readonly pattern: string }
        /** The names that matched a pattern, if the caller has already evaluated it. */
        | { readonly matched: readonly string[] };
      /** The target node. If absent, the request applies to every node. */
      readonly node?: NodeName | undefined;
      /** The new value, as in `AttributeChange`. */
      readonly value?: string | null | undefined;
      readonly delay?: DampeningChange | undefined;
      readonly isPrivate?: boolean | undefined;
      readonly isUtilization?: boolean | undefined;
    }
  | { readonly kind: 'refresh' };

/**
 * Maximum number of attributes that have a value. Every member stores them and carries them over to each new
 * membership.
 */
const NAMES_MAX = 10_000;

export function attributeNames(table: AttributeTable): readonly string[] {
  return [...new Set([...table.attributes.keys(), ...usedAttributeNames(table)])].sort();
}

/** Returns the change for a request, or an error message if the request is invalid. */
export function attributeChangeFor(
  table: AttributeTable,
  request: AttributeRequest,
): Result<AttributeChange, string> {
  if (request.kind === 'refresh') return ok(request);
  const names = namesFor(table, request);
  if (!names.ok) return names;
  const { value, delay, isPrivate, isUtilization } = request;
  const nodes = request.node === undefined ? [...table.nodes.keys()] : [request.node];
  return ok({
    kind: 'set',
    names: names.value,
    nodes,
    ...(value === undefined ? {} : { value }),
    ...(delay === undefined ? {} : { delay }),
    ...(isPrivate === undefined ? {} : { isPrivate }),
    ...(isUtilization === undefined ? {} : { isUtilization }),
  });
}

function namesFor(
  table: AttributeTable,
  { name, value }: AttributeRequest & { kind: 'set' },
): Result<readonly string[], string> {
  if ('matched' in name) return ok(name.matched);
  const known = attributeNames(table);
  if ('pattern' in name) {
    const regex = compilePosixRegex(name.pattern);
    if (regex === undefined)
      return fail(
        `"${name.pattern}" is not a valid extended regular expression (${POSIX_REGEX_LIMITS})`,
      );
    const matching = namesMatchingPattern(regex, known);
    if (matching !== undefined) return ok(matching);
    return fail(`the pattern is too expensive (limit: ${PATTERN_STEPS_MAX} steps); simplify it`);
  }
  if (value === undefined && !known.includes(name.exact))
    return fail(`attribute ${name.exact} does not exist; specify a value to create it`);
  const used = usedAttributeNames(table);
  if (used.size < NAMES_MAX || used.has(name.exact) || typeof value !== 'string')
    return ok([name.exact]);
  return fail(
    `cannot add an attribute: the limit of ${NAMES_MAX} attribute names has been reached; delete unused attributes with attrd_updater --delete`,
  );
}

/** Returns the table with the changes applied, without modifying the original. */
export function withAttributeChanges(
  table: AttributeTable,
  changes: readonly AttributeChange[],
): AttributeTable {
  if (changes.length === 0) return table;
  const after = { nodes: new Map(table.nodes), attributes: new Map(table.attributes) };
  for (const change of changes) changeAttributes(after, change, { keepsDeletedNames: true });
  return after;
}

/** Returns true if the change would have no effect and therefore does not need to be multicast. */
export function isAttributeChangeVoid(table: AttributeTable, change: AttributeChange): boolean {
  const after = withAttributeChanges(table, [change]);
  const isSameNode = [...after.nodes].every(([name, node]) => table.nodes.get(name) === node);
  return (
    isSameNode &&
    [...after.attributes].every(([name, { delayMs, changes }]) => {
      const before = table.attributes.get(name) ?? { delayMs: 0, changes: 0 };
      return delayMs === before.delayMs && changes === before.changes;
    })
  );
}

export type AttributeRecord = {
  readonly name: string;
  readonly delayMs: number;
  readonly isPrivate: boolean;
  readonly isUtilization: boolean;
  /** The latest value on each node that has one. */
  readonly values: Readonly<Record<string, string>>;
};

export function attributeRecords(table: AttributeTable): readonly AttributeRecord[] {
  return attributeNames(table).map((name) => {
    const { delayMs, isPrivate, isUtilization } = attributeSettings(table, name);
    const values = [...table.nodes].flatMap(([node, state]) => {
      const value = newestAttribute(state, name);
      return value === null ? [] : [[node, value] as const];
    });
    return { name, delayMs, isPrivate, isUtilization, values: Object.fromEntries(values) };
  });
}
