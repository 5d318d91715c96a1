/** Building blocks for the RPC schemas. */

export type RpcSchema = Readonly<Record<string, unknown>>;

/** Maximum length of any text in a request except the CIB, which is bounded by the message size limit. */
export const RPC_TEXT_MAX = 65_536;

const text: RpcSchema = { type: 'string' };

export const RPC_SCHEMA = {
  text,
  word: { type: 'string', minLength: 1, maxLength: RPC_TEXT_MAX },
  /** An XML document, bounded only by the message size limit. */
  document: { type: 'string', minLength: 1 },
  texts: { type: 'array', items: text },
  count: { type: 'number', minimum: 0 },
  flag: { type: 'boolean' },
} as const satisfies Readonly<Record<string, RpcSchema>>;

/** Returns the schema of an object with exactly these fields. Those in `optional` may be missing. */
export function rpcRecordSchema(
  fields: Readonly<Record<string, RpcSchema>>,
  optional: readonly string[] = [],
): RpcSchema {
  const required = Object.keys(fields).filter((name) => !optional.includes(name));
  return { type: 'object', properties: fields, required, additionalProperties: false };
}

export function rpcTextFields(...names: readonly string[]): Readonly<Record<string, RpcSchema>> {
  return Object.fromEntries(names.map((name) => [name, text]));
}

export function rpcNullableSchema(schema: RpcSchema): RpcSchema {
  return { anyOf: [schema, { type: 'null' }] };
}

export function rpcWordSchema(...words: readonly string[]): RpcSchema {
  return { type: 'string', enum: words };
}

export function rpcListSchema(items: RpcSchema): RpcSchema {
  return { type: 'array', items };
}
