/**
 * Building blocks for the RPC schemas. Each returns a plain JSON Schema whose TypeScript type also records the type of
 * the values that it accepts. A field is therefore declared once, and `ValueOf` derives its type.
 */

/** This property exists only for the type checker. */
declare const ACCEPTS: unique symbol;

export type RpcSchema<Value = unknown> = {
  readonly [keyword: string]: unknown;
  readonly [ACCEPTS]?: { readonly value: Value };
};

export type ValueOf<Schema> = Schema extends RpcSchema<infer Value> ? Value : never;

/** A field of a record that may be absent. */
export type OptionalField<Value = unknown> = { readonly optional: RpcSchema<Value> };

type Fields = Readonly<Record<string, RpcSchema | OptionalField>>;

type Flatten<Parts> = { [Name in keyof Parts]: Parts[Name] } & {};

export type RecordOf<Given extends Fields> = Flatten<
  {
    readonly [Name in keyof Given as Given[Name] extends OptionalField ? never : Name]: ValueOf<
      Given[Name]
    >;
  } & {
    readonly [
      Name in keyof Given as Given[Name] extends OptionalField ? Name : never
    ]?: Given[Name] extends OptionalField<infer Value> ? Value : never;
  }
>;

/** Maximum length of any text in a request except the CIB, which is bounded by the message size limit. */
const TEXT_MAX = 65_536;

export const text: RpcSchema<string> = { type: 'string' };
export const boundedText: RpcSchema<string> = { type: 'string', maxLength: TEXT_MAX };
export const word: RpcSchema<string> = { type: 'string', minLength: 1, maxLength: TEXT_MAX };
/** An XML document, bounded only by the message size limit. */
export const document: RpcSchema<string> = { type: 'string', minLength: 1 };
export const texts = list(text);
export const number: RpcSchema<number> = { type: 'number' };
export const count: RpcSchema<number> = { type: 'number', minimum: 0 };
/** A value that is validated elsewhere. */
export const anything: RpcSchema = {};
export const flag: RpcSchema<boolean> = { type: 'boolean' };

export function integer(minimum: number, maximum: number): RpcSchema<number> {
  return { type: 'integer', minimum, maximum };
}

export function oneOf<const Word extends string>(...words: readonly Word[]): RpcSchema<Word> {
  return { type: 'string', enum: words };
}

export function orNull<Value>(schema: RpcSchema<Value>): RpcSchema<Value | null> {
  return { anyOf: [schema, { type: 'null' }] };
}

export function list<Value>(items: RpcSchema<Value>): RpcSchema<readonly Value[]> {
  return { type: 'array', items };
}

/** Returns the schema of an object with arbitrary keys. `limits` contains further JSON Schema keywords. */
export function dictionary<Value>(
  entry: RpcSchema<Value>,
  limits: Readonly<Record<string, unknown>> = {},
): RpcSchema<Readonly<Record<string, Value>>> {
  return { type: 'object', ...limits, additionalProperties: entry };
}

export function optional<Value>(schema: RpcSchema<Value>): OptionalField<Value> {
  return { optional: schema };
}

/** Returns the schema of an object with exactly these fields. */
export function record<Given extends Fields>(fields: Given): RpcSchema<RecordOf<Given>> {
  const entries = Object.entries(fields);
  return {
    type: 'object',
    properties: Object.fromEntries(entries.map(([name, field]) => [name, field.optional ?? field])),
    required: entries.filter(([, field]) => field.optional === undefined).map(([name]) => name),
    additionalProperties: false,
  };
}
