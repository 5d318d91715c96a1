/** Checks that option names are known and that their values are valid. */
import { nearestWord } from '@holdfast/base';
import { everyResource } from '../model/every-resource.ts';
import type { CibFault } from '../fault.ts';
import type { Bundle, Configuration, NvSet, Primitive, Resource } from '../model/model.ts';
import { findOption, type CibOption } from '../options/option.ts';
import { type OptionValueFault, optionValueFault } from '../options/faults.ts';
import {
  ALERT_ATTRIBUTES,
  META_ATTRIBUTES,
  NODE_ATTRIBUTES,
  OP_ATTRIBUTES,
  CLUSTER_PROPERTIES,
} from '../options/table.ts';
import { verifyPartOnce } from './once.ts';

type Table = {
  readonly options: readonly CibOption[];
  readonly word: string;
  readonly place: string;
};

const CLUSTER: Table = {
  options: CLUSTER_PROPERTIES,
  word: 'property',
  place: 'a cluster option; set it with crm configure property',
};
const META: Table = {
  options: META_ATTRIBUTES,
  word: 'meta-attribute',
  place: 'a resource option; set it on a resource (meta), or for all resources with rsc_defaults',
};
const OPERATION: Table = {
  options: OP_ATTRIBUTES,
  word: 'operation attribute',
  place: 'an operation option; set it on an operation (op), or for all operations with op_defaults',
};
const ALERT: Table = {
  options: ALERT_ATTRIBUTES,
  word: 'alert meta-attribute',
  place: 'an alert option; set it on the alert (meta)',
};

export function verifyOptionValues(configuration: Configuration): readonly CibFault[] {
  return [
    ...checkSets(configuration.properties, CLUSTER),
    ...checkSets(configuration.resourceDefaults, META),
    ...checkSets(configuration.opDefaults, OPERATION),
    ...[...everyResource(configuration.resources)].flatMap((each) => checkResource(each)),
    ...configuration.nodes.flatMap(({ attributes }) => checkNodeAttributes(attributes)),
    ...configuration.alerts
      .flatMap((alert) => [alert, ...alert.recipients])
      .flatMap(({ meta }) => checkSets(meta, ALERT)),
  ];
}

function checkSets(sets: readonly NvSet[], table: Table): readonly CibFault[] {
  return sets.flatMap(({ pairs }) =>
    pairs.flatMap(({ id, name, value }) => checkValue(table, { element: id, name, value })),
  );
}

function checkValue(
  table: Table,
  what: { readonly element: string; readonly name: string; readonly value: string },
): readonly CibFault[] {
  const { element, name: attribute, value } = what;
  const option = findOption(table.options, attribute);
  if (option === undefined) {
    const said = `unknown ${table.word}${hint(table, attribute)}`;
    return [{ severity: 'warning', element, attribute, value, what: said }];
  }
  const fault = optionValueFault(option, value);
  return fault === undefined ? [] : [{ element, attribute, value, ...fault }];
}

/**
 * Returns a hint for an unknown option. An exact match in another table means that the option is misplaced, and a near
 * match in this table means that it is misspelled.
 */
function hint(table: Table, name: string): string {
  const other = [CLUSTER, META, OPERATION].find(
    (each) => each !== table && name.includes('-') && findOption(each.options, name) !== undefined,
  );
  if (other !== undefined) return `: it is ${other.place}`;
  const near = nearestWord(
    name,
    table.options.flatMap(({ spellings }) => spellings),
  );
  return near === undefined ? '' : `; did you mean ${near}?`;
}

/** Checks only the node attributes that the cluster interprets. Most others are defined by the administrator. */
function checkNodeAttributes(sets: readonly NvSet[]): readonly CibFault[] {
  return sets.flatMap(({ pairs }) =>
    pairs.flatMap(({ id, name, value }) => {
      const fault = cibNodeAttributeFault(name, value);
      return fault === undefined ? [] : [{ element: id, attribute: name, value, ...fault }];
    }),
  );
}

export function cibNodeAttributeFault(name: string, value: string): OptionValueFault | undefined {
  const option = NODE_ATTRIBUTES.find((each) => each.name === name);
  return option === undefined ? undefined : optionValueFault(option, value);
}

const checkResource = verifyPartOnce((resource: Resource): readonly CibFault[] => {
  const faults = checkSets(resource.meta, META);
  switch (resource.kind) {
    case 'primitive':
      return [...faults, ...checkOperations(resource)];
    case 'bundle':
      return [...faults, ...checkCounts(resource)];
    case 'group':
    case 'clone':
      return faults;
  }
});

const COUNT = { type: 'integer', oldWords: new Map() } as const;

function checkCounts({ id, container }: Bundle): readonly CibFault[] {
  return ['replicas', 'replicas-per-host', 'promoted-max'].flatMap((attribute) => {
    const value = container[attribute];
    const fault = value === undefined ? undefined : optionValueFault(COUNT, value);
    return value === undefined || fault === undefined
      ? []
      : [{ element: id, attribute, value, ...fault }];
  });
}

/** Operation options that belong to agents or old versions and are not checked. */
const FOREIGN_OPTIONS: ReadonlySet<string> = new Set(['OCF_CHECK_LEVEL', 'prereq', 'trace_ra']);

function checkOperations({ operations }: Primitive): readonly CibFault[] {
  return operations.flatMap((op) => {
    const role = op.role === undefined ? {} : { role: op.role };
    const given = Object.entries({ ...op.options, interval: op.interval, ...role });
    const thresholds = op.meta
      .flatMap(({ pairs }) => pairs)
      .filter(({ name }) => name === 'failure-threshold');
    return [...given, ...thresholds.map(({ name, value }) => [name, value] as const)]
      .filter(([name]) => !FOREIGN_OPTIONS.has(name))
      .flatMap(([name, value]) => checkValue(OPERATION, { element: op.id, name, value }));
  });
}
