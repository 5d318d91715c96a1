/**
 * Validator functions for the schemas. The last build step (tools/build/validators.mjs) generates them as code, so that no
 * command has to compile one at startup. If that step was skipped or a schema has changed since, the schema is
 * compiled here on first use. A bundle contains only the generated code.
 */
import { createRequire } from 'node:module';
import type { Ajv, Options, ValidateFunction } from 'ajv';
import { openSchema } from './result-shape.ts';
import { type MethodName, RPC_METHOD_SCHEMAS } from './schemas.ts';

/** `answer` is a result as read by a client, which may be older than the daemon. */
export type SchemaUse = 'params' | 'result' | 'answer';

export const VALIDATOR_OPTIONS: Readonly<Record<SchemaUse, Options>> = {
  params: { strict: true },
  result: { strict: true },
  answer: { strict: true },
};

type Validators = Readonly<Record<string, ValidateFunction>>;
type Schemas = Readonly<Record<string, object>>;

const load = createRequire(import.meta.url);
type KnownValidators = Map<MethodName, ValidateFunction>;
const known: Readonly<Record<SchemaUse, KnownValidators>> = {
  params: new Map(),
  result: new Map(),
  answer: new Map(),
};

export const paramsValidator = (method: MethodName): ValidateFunction =>
  validatorOf('params', method);
export const resultValidator = (method: MethodName): ValidateFunction =>
  validatorOf('result', method);
export const answerValidator = (method: MethodName): ValidateFunction =>
  validatorOf('answer', method);

function validatorOf(use: SchemaUse, method: MethodName): ValidateFunction {
  const found = known[use].get(method);
  if (found !== undefined) return found;
  const validate = written(use, method) ?? compile(use, method);
  known[use].set(method, validate);
  return validate;
}

export function schemaFor(use: SchemaUse, method: MethodName): object {
  const schemas = RPC_METHOD_SCHEMAS[method];
  return use === 'answer' ? openSchema(schemas.result) : schemas[use];
}

function written(use: SchemaUse, method: MethodName): ValidateFunction | undefined {
  try {
    const schemas = load(`./validators/${use}.json`) as Schemas;
    if (JSON.stringify(schemas[method]) !== JSON.stringify(schemaFor(use, method)))
      return undefined;
    return (load(`./validators/${use}.cjs`) as Validators)[method];
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return undefined;
    throw cause;
  }
}

function compile(use: SchemaUse, method: MethodName): ValidateFunction {
  const { Ajv: Compiler } = load('ajv') as { readonly Ajv: typeof Ajv };
  return new Compiler(VALIDATOR_OPTIONS[use]).compile(schemaFor(use, method));
}
