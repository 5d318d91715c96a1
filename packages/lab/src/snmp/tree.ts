/** The ordered object tree of an SNMP device, with the lookup results that RFC 1157 and RFC 3416 require. */

type SetVerdict = 'taken' | 'refused' | 'wrong-value';

export type SnmpObject = {
  /** The OID, including the instance and without a leading dot. */
  readonly oid: string;
  readonly type: 'integer' | 'gauge' | 'ticks' | 'text' | 'oid';
  readonly read: () => number | string;
  /** Present if the object reports an outlet's state. Returns the outlet and the reported state. */
  readonly state?: () => { readonly outlet: number; readonly value: 'on' | 'off' };
  /**
   * Present if the object is writable. Only integer objects can be writable. `perform` is called once for each value
   * that passes `accepts`.
   */
  readonly write?: {
    readonly accepts: (value: number) => boolean;
    readonly perform: (value: number) => SetVerdict;
  };
};

/** Objects in lexicographic OID order. */
export type SnmpTree = readonly SnmpObject[];

export type MissingSnmpObject = 'no-such-object' | 'no-such-instance' | 'end';

export type SnmpSetFault =
  | 'no-access'
  | 'no-creation'
  | 'not-writable'
  | 'wrong-type'
  | 'wrong-value'
  | 'refused';

export function makeSnmpTree(objects: readonly SnmpObject[]): SnmpTree {
  return [...objects].sort((left, right) => compareOids(left.oid, right.oid));
}

/** Returns the object, or the reason why it was not found. */
export function findSnmpObject(tree: SnmpTree, oid: string): SnmpObject | MissingSnmpObject {
  const found = tree.find((each) => each.oid === oid);
  if (found !== undefined) return found;
  const column = parentOf(oid);
  return tree.some((each) => each.oid.startsWith(`${column}.`))
    ? 'no-such-instance'
    : 'no-such-object';
}

/** Returns the first object after `oid`. */
export function nextSnmpObject(tree: SnmpTree, oid: string): SnmpObject | undefined {
  return tree.find((each) => compareOids(each.oid, oid) > 0);
}

/** Validates one variable binding of a SET before any binding of the same request is applied. */
export function checkSnmpSet(
  tree: SnmpTree,
  oid: string,
  value: number | undefined,
): SnmpObject | SnmpSetFault {
  const found = findSnmpObject(tree, oid);
  if (typeof found === 'string') return 'no-creation';
  if (found.write === undefined) return 'not-writable';
  if (value === undefined) return 'wrong-type';
  return found.write.accepts(value) ? found : 'wrong-value';
}

function compareOids(left: string, right: string): number {
  const lefts = left.split('.').map(Number);
  const rights = right.split('.').map(Number);
  const length = Math.min(lefts.length, rights.length);
  for (let at = 0; at < length; at += 1) {
    const difference = (lefts[at] ?? 0) - (rights[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return lefts.length - rights.length;
}

function parentOf(oid: string): string {
  return oid.slice(0, oid.lastIndexOf('.'));
}
