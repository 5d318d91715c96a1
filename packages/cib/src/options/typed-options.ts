/**
 * Typed access to options, derived from the option table. Callers get a duration, a number or a known keyword instead
 * of the raw text.
 */
import {
  type CibOption,
  type OptionType,
  type OptionValue,
  parseOptionValue,
  type CibOptionValueOf,
} from './option.ts';
import type { Configuration } from '../model/model.ts';
import type { RuleContext } from '../rules/rules.ts';
import {
  ALERT_ATTRIBUTES,
  META_ATTRIBUTES,
  NODE_ATTRIBUTES,
  OP_ATTRIBUTES,
  CLUSTER_PROPERTIES,
} from './table.ts';
import { unpackProperties } from './merged-attributes.ts';

type Named<Table extends readonly CibOption[], Name> = Extract<
  Table[number],
  { readonly name: Name }
>;

/** The type of an option's value. It includes undefined if the table has no default. */
type Read<Of> =
  Of extends CibOption<string, infer Type extends OptionType, infer Fallback>
    ? CibOptionValueOf<Type> | (Fallback extends '' ? undefined : never)
    : never;

type Written<Of> =
  Of extends CibOption<string, infer Type extends OptionType> ? CibOptionValueOf<Type> : never;

export type CibClusterOptionName = (typeof CLUSTER_PROPERTIES)[number]['name'];
export type CibMetaOptionName = (typeof META_ATTRIBUTES)[number]['name'];
export type CibOperationOptionName = (typeof OP_ATTRIBUTES)[number]['name'];
export type CibNodeOptionName = (typeof NODE_ATTRIBUTES)[number]['name'];
type AlertOptionName = (typeof ALERT_ATTRIBUTES)[number]['name'];

export type CibClusterOption<Name extends CibClusterOptionName> = Read<
  Named<typeof CLUSTER_PROPERTIES, Name>
>;
export type CibMetaOption<Name extends CibMetaOptionName> = Read<
  Named<typeof META_ATTRIBUTES, Name>
>;
export type CibOperationOption<Name extends CibOperationOptionName> = Read<
  Named<typeof OP_ATTRIBUTES, Name>
>;

/** The merged values of one kind of set, as returned by `metaAttributesOf` and `mergeNvSets`. */
type Values = ReadonlyMap<string, string>;

type Reader = {
  readonly option: CibOption;
  readonly fallback: OptionValue | undefined;
  readonly unreadable: OptionValue | undefined;
};

function readersOf(table: readonly CibOption[]): ReadonlyMap<string, Reader> {
  return new Map(
    table.map((option) => {
      const fallback =
        option.fallback === '' ? undefined : parseOptionValue(option, option.fallback);
      const { unreadable } = option;
      return [
        option.name,
        {
          option,
          fallback,
          unreadable: unreadable === undefined ? fallback : parseOptionValue(option, unreadable),
        },
      ];
    }),
  );
}

const CLUSTER = readersOf(CLUSTER_PROPERTIES);
const META = readersOf(META_ATTRIBUTES);
const OPERATION = readersOf(OP_ATTRIBUTES);
const NODE = readersOf(NODE_ATTRIBUTES);
const ALERT = readersOf(ALERT_ATTRIBUTES);

/**
 * Returns a cluster option, under whichever of its names it is set. `context.now` is needed for sets with date rules.
 */
export function clusterOption<Name extends CibClusterOptionName>(
  configuration: Configuration,
  name: Name,
  context?: RuleContext,
): CibClusterOption<Name> {
  return read(CLUSTER, unpackProperties(configuration, context), name) as CibClusterOption<Name>;
}

/** Returns true if the cluster has no fencing, and therefore accepts only resources that may run on two nodes at once. */
export function isHotStandbyOnly(configuration: Configuration): boolean {
  return (
    clusterOption(configuration, 'hot-standby-only') &&
    !clusterOption(configuration, 'stonith-enabled')
  );
}

/** Returns a cluster option as written, or its default if it is unset or invalid. Use this only for display. */
export function clusterOptionText(
  configuration: Configuration,
  name: CibClusterOptionName,
  context?: RuleContext,
): string {
  const option = CLUSTER.get(name)?.option;
  if (option === undefined) return '';
  const text = textOf(option, unpackProperties(configuration, context));
  return text === undefined || parseOptionValue(option, text) === undefined
    ? option.fallback
    : text;
}

/** Returns a resource meta-attribute from the result of `metaAttributesOf`. */
export function metaOption<Name extends CibMetaOptionName>(
  meta: Values,
  name: Name,
): CibMetaOption<Name> {
  return read(META, meta, name) as CibMetaOption<Name>;
}

/** Returns the items of a meta-attribute that is separated by commas or spaces. */
export function metaListOption(
  meta: Values,
  name: 'harmless-warnings' | 'shared-files' | 'local-files',
): readonly string[] {
  return (metaOption(meta, name) ?? '').split(/[\s,]+/).filter((each) => each !== '');
}

/**
 * Returns a meta-attribute only if it is set explicitly. Use this for options whose default depends on something
 * else.
 */
export function writtenMetaOption<Name extends CibMetaOptionName>(
  meta: Values,
  name: Name,
): Written<Named<typeof META_ATTRIBUTES, Name>> | undefined {
  return readWritten(META, meta, name) as Written<Named<typeof META_ATTRIBUTES, Name>> | undefined;
}

/** Returns a node attribute that the cluster itself interprets. */
export function nodeOption(attributes: Values, name: CibNodeOptionName): boolean {
  return read(NODE, attributes, name) === true;
}

/** Returns a meta-attribute of an alert or recipient from their merged values. */
export function alertOption<Name extends AlertOptionName>(
  meta: Values,
  name: Name,
): Read<Named<typeof ALERT_ATTRIBUTES, Name>> {
  return read(ALERT, meta, name) as Read<Named<typeof ALERT_ATTRIBUTES, Name>>;
}

/** Returns an operation option from its attributes merged with the defaults. */
export function operationOption<Name extends CibOperationOptionName>(
  options: Values,
  name: Name,
): CibOperationOption<Name> {
  return read(OPERATION, options, name) as CibOperationOption<Name>;
}

/** Parses a single operation attribute. If `text` is undefined, returns the default. */
export function operationOptionValue<Name extends CibOperationOptionName>(
  name: Name,
  text: string | undefined,
): CibOperationOption<Name> {
  const reader = OPERATION.get(name);
  const value =
    text === undefined || reader === undefined
      ? reader?.fallback
      : (parseOptionValue(reader.option, text) ?? reader.unreadable);
  return value as CibOperationOption<Name>;
}

function read(
  readers: ReadonlyMap<string, Reader>,
  values: Values,
  name: string,
): OptionValue | undefined {
  const reader = readers.get(name);
  if (reader === undefined) return undefined;
  const text = textOf(reader.option, values);
  return text === undefined
    ? reader.fallback
    : (parseOptionValue(reader.option, text) ?? reader.unreadable);
}

/** Returns the value under the first of the option's names that is set. */
function textOf({ spellings }: CibOption, values: Values): string | undefined {
  for (const spelling of spellings) {
    const text = values.get(spelling);
    if (text !== undefined) return text;
  }
  return undefined;
}

function readWritten(
  readers: ReadonlyMap<string, Reader>,
  values: Values,
  name: string,
): OptionValue | undefined {
  const option = readers.get(name)?.option;
  const text = option === undefined ? undefined : textOf(option, values);
  return option === undefined || text === undefined ? undefined : parseOptionValue(option, text);
}
