/** Generates values from a schema, so that new fields are tested without a change to any test. */
import type { RpcSchema } from '#src/schema-parts.js';

type Keywords = {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly anyOf?: readonly RpcSchema[];
  readonly items?: RpcSchema;
  readonly properties?: Readonly<Record<string, RpcSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: RpcSchema | boolean;
  readonly minimum?: number;
  readonly minLength?: number;
};

/**
 * Returns valid values that together contain every enum value, every branch of a union, and every
 * optional field both present and absent. In the first value all fields and lists are filled.
 */
export function samplesOf(schema: RpcSchema): readonly unknown[] {
  const { type, anyOf, items, enum: values, minimum, minLength = 0 } = schema as Keywords;
  if (values !== undefined) return values;
  if (anyOf !== undefined) return anyOf.flatMap(samplesOf);
  if (items !== undefined) return [...samplesOf(items).map((item) => [item]), []];
  if (type === 'object') return objectSamples(schema);
  if (type === 'string') return minLength === 0 ? ['text', ''] : ['text'];
  if (type === 'number') return [(minimum ?? 0) + 1.5, minimum ?? -1];
  if (type === 'integer') return [minimum ?? -1];
  if (type === 'boolean') return [true, false];
  if (type === 'null') return [null];
  if (Object.keys(schema).length === 0) return ['anything'];
  throw new Error(`cannot generate a value for ${JSON.stringify(schema)}; extend samplesOf`);
}

function objectSamples(schema: RpcSchema): readonly unknown[] {
  const { properties = {}, required = [], additionalProperties } = schema as Keywords;
  if (typeof additionalProperties === 'object')
    return [...samplesOf(additionalProperties).map((value) => ({ key: value })), {}];
  const fields = Object.entries(properties).map(
    ([name, field]) => [name, samplesOf(field)] as const,
  );
  const full = Object.fromEntries(fields.map(([name, samples]) => [name, samples[0]]));
  const varied = fields.flatMap(([name, samples]) =>
    samples.slice(1).map((sample) => ({ ...full, [name]: sample })),
  );
  return [full, ...varied, Object.fromEntries(required.map((name) => [name, full[name]]))];
}

/** Returns the value as a later release might send it: every record has one more field. */
export function withNewFields(schema: RpcSchema, value: unknown): unknown {
  const { anyOf, items, properties } = schema as Keywords;
  if (typeof value !== 'object' || value === null) return value;
  if (anyOf !== undefined) return withNewFields(anyOf[0] ?? {}, value);
  if (Array.isArray(value)) return value.map((item) => withNewFields(items ?? {}, item));
  if (properties === undefined) return value;
  const fields = Object.entries(value).map(
    ([name, field]) => [name, withNewFields(properties[name] ?? {}, field)] as const,
  );
  return { ...Object.fromEntries(fields), addedLater: { nested: [1] }, constructor: 1 };
}
