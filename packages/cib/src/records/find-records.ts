/**
 * Finds the data records in a configuration. A data record is a fact that an agent or a DRBD handler has stored about
 * replicated data, such as which copy is outdated. It is stored like configuration, but an earlier value is never valid
 * again.
 */
import { cibConfigurationElement } from '../change/cib-change.ts';
import { parseRole } from '../model/literals.ts';
import { childElements, everyElement, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/** DRBD's fence-peer handler adds a constraint with this prefix while only one copy receives the writes. */
export const DRBD_FENCE_PREFIX = 'drbd-fence-by-handler-';

/** The node attributes of the SDK, of `ocf:holdfast:postgres` and of `ocf:heartbeat:pgsql`. */
const NODE_RECORD = /^holdfast-record-|^postgres-.+-(data|system|adopt)$|-data-status$/;
/** Those of them that can mark a copy as outdated, and the values that do not. */
const STATE_RECORD = /^holdfast-record-|^postgres-.+-data$|-data-status$/;
const CURRENT_STATES = ['complete', 'LATEST', 'STREAMING|SYNC'];
/** The cluster property in which the MySQL, MariaDB and Redis agents name the primary. */
const CLUSTER_RECORD = /_REPL_INFO$/;

type RuleHead = Readonly<Partial<Record<'id' | 'role' | 'score', string | undefined>>>;

export function isNodeRecordName(name: string): boolean {
  return NODE_RECORD.test(name);
}

/** A handler that runs with `--id-prefix` is recognized by its IDs: `PREFIX-CLONE`, and `PREFIX-rule-CLONE` for the ban. */
export function isDrbdFenceConstraint(id: string, rules: readonly RuleHead[]): boolean {
  const isHandlerRule = ({ id: ruleId = '', role, score }: RuleHead): boolean =>
    score === '-INFINITY' &&
    parseRole(role) === 'Promoted' &&
    ruleId !== id &&
    ruleId.replace('-rule-', '-') === id;
  return id.startsWith(DRBD_FENCE_PREFIX) || rules.some(isHandlerRule);
}

export type AttributeRecord = {
  readonly kind: 'attribute';
  /** Identifies the record, in a form that messages can show. */
  readonly label: string;
  readonly name: string;
  readonly value: string;
  /** The node entry, or undefined for a cluster property. */
  readonly node: XmlElement | undefined;
  readonly setId: string;
  readonly element: XmlElement;
};

export type ConstraintRecord = {
  readonly kind: 'constraint';
  readonly label: string;
  readonly element: XmlElement;
};

export type CibDataRecord = AttributeRecord | ConstraintRecord;

/** Returns the records of `cib`. A resource in `other` also identifies records, because it may be about to return. */
export function findCibDataRecords(cib: XmlElement, other = cib): readonly CibDataRecord[] {
  const isNodeRecord = (name: string): boolean =>
    isNodeRecordName(name) || isPafScore(name, cib) || isPafScore(name, other);
  return [
    ...sectionElements(cib, 'nodes').flatMap((node) =>
      attributeRecords(childElements(node, 'instance_attributes'), node, isNodeRecord),
    ),
    ...attributeRecords(sectionElements(cib, 'crm_config'), undefined, (name) =>
      CLUSTER_RECORD.test(name),
    ),
    ...sectionElements(cib, 'constraints').flatMap((element) => {
      const { id = '' } = element.attributes;
      const rules = childElements(element, 'rule').map(({ attributes }) => attributes);
      return isDrbdFenceConstraint(id, rules)
        ? [{ kind: 'constraint', label: id, element } as const]
        : [];
    }),
  ];
}

export function marksOutdatedCopy(name: string, value: string): boolean {
  return STATE_RECORD.test(name) && !CURRENT_STATES.includes(value);
}

/** The state of a DRBD volume on the local node. */
export type VolumeSync = { readonly resource: string; readonly isInSync?: boolean };

/** Returns true if the record may be what keeps an outdated copy from being promoted. */
export function mayBarOutdatedCopy(record: CibDataRecord, volumes: readonly VolumeSync[]): boolean {
  if (record.kind === 'attribute') return marksOutdatedCopy(record.name, record.value);
  const { id = '', rsc = '' } = record.element.attributes;
  const own = volumes.filter(({ resource }) => id.endsWith(`-${resource}-${rsc}`));
  return own.length === 0 || own.some(({ isInSync }) => isInSync !== true);
}

export function sectionElements(cib: XmlElement, name: string): readonly XmlElement[] {
  const section = firstChild(cibConfigurationElement(cib), name);
  return section === undefined ? [] : childElements(section);
}

function attributeRecords(
  sets: readonly XmlElement[],
  node: XmlElement | undefined,
  isRecord: (name: string) => boolean,
): readonly AttributeRecord[] {
  return sets.flatMap((set) =>
    childElements(set, 'nvpair').flatMap((element) => {
      const { name = '', value = '' } = element.attributes;
      if (!isRecord(name)) return [];
      const label = node === undefined ? name : `${name} of ${node.attributes['uname'] ?? ''}`;
      const setId = set.attributes['id'] ?? '';
      return [{ kind: 'attribute', label, name, value, node, setId, element } as const];
    }),
  );
}

/** PostgreSQL Automatic Failover remembers the last primary in permanent promotion scores. */
function isPafScore(name: string, cib: XmlElement): boolean {
  return (
    name.startsWith('master-') &&
    sectionElements(cib, 'resources')
      .flatMap((resource) => [...everyElement(resource)])
      .some(({ attributes: { id = '', type } }) => type === 'pgsqlms' && name === `master-${id}`)
  );
}
