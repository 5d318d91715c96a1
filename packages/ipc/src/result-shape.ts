/** Reduces a result to the fields and enum values that its reader knows. */
import { ownValue } from '@holdfast/base';
import type { RpcSchema } from './schema-parts.ts';

/** The part of a value that a reader knows. The shape of a list applies to each element. */
export type ResultShape =
  | { readonly kind: 'opaque' }
  | { readonly kind: 'enum'; readonly values: readonly string[] }
  | { readonly kind: 'record'; readonly fields: Readonly<Record<string, ResultShape>> }
  | { readonly kind: 'map'; readonly entry: ResultShape };

/**
 * An unknown enum value is replaced by the first of these values that the reader's enum contains. Each is the
 * conservative choice: a new fencing state must never be interpreted as `done`, nor a new link state as `up`.
 */
const FALLBACK_VALUES = ['failed', 'down', 'asked', 'restart', 'error', 'unknown'];

/** Returns a copy of `value` without unknown fields, and with unknown enum values replaced. */
export function reduceToShape(shape: ResultShape, value: unknown): unknown {
  if (shape.kind === 'opaque') return value;
  if (Array.isArray(value)) return value.map((element) => reduceToShape(shape, element));
  if (shape.kind === 'enum') {
    if (typeof value !== 'string' || shape.values.includes(value)) return value;
    return FALLBACK_VALUES.find((fallback) => shape.values.includes(fallback)) ?? value;
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, field]) => {
      const known = shape.kind === 'map' ? shape.entry : ownValue(shape.fields, name);
      return known === undefined ? [] : [[name, reduceToShape(known, field)]];
    }),
  );
}

/** Returns the shape that a schema describes. A union of several non-null types is opaque. */
export function shapeOfSchema(schema: RpcSchema): ResultShape {
  const { anyOf, items, properties, additionalProperties } = schema as SchemaKeywords;
  const values = schema['enum'] as readonly string[] | undefined;
  if (values !== undefined) return { kind: 'enum', values };
  if (items !== undefined) return shapeOfSchema(items);
  if (properties !== undefined) {
    const fields = Object.entries(properties).map(
      ([name, field]) => [name, shapeOfSchema(field)] as const,
    );
    return { kind: 'record', fields: Object.fromEntries(fields) };
  }
  if (typeof additionalProperties === 'object') {
    const entry = shapeOfSchema(additionalProperties);
    return entry.kind === 'opaque' ? entry : { kind: 'map', entry };
  }
  const [only, ...others] = (anyOf ?? []).filter((each) => each['type'] !== 'null');
  return only !== undefined && others.length === 0 ? shapeOfSchema(only) : { kind: 'opaque' };
}

/** Returns a schema that also accepts additional fields and enum values, at any depth. */
export function openSchema(schema: RpcSchema): RpcSchema {
  const { anyOf, items, properties, additionalProperties } = schema as SchemaKeywords;
  const closing = ['enum', 'additionalProperties'];
  const fields = Object.entries(properties ?? {}).map(
    ([name, field]) => [name, openSchema(field)] as const,
  );
  return {
    ...('enum' in schema && { type: 'string' }),
    ...Object.fromEntries(Object.entries(schema).filter(([name]) => !closing.includes(name))),
    ...(anyOf !== undefined && { anyOf: anyOf.map(openSchema) }),
    ...(items !== undefined && { items: openSchema(items) }),
    ...(properties !== undefined && { properties: Object.fromEntries(fields) }),
    ...(typeof additionalProperties === 'object' && {
      additionalProperties: openSchema(additionalProperties),
    }),
  };
}

type SchemaKeywords = {
  readonly anyOf?: readonly RpcSchema[];
  readonly items?: RpcSchema;
  readonly properties?: Readonly<Record<string, RpcSchema>>;
  readonly additionalProperties?: RpcSchema | boolean;
};
