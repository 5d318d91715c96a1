/**
 * Validator functions for the schemas. The last build step (tools/build/validators.mjs) generates them as code, so that no
 * command has to compile one at startup. If that step was skipped or a schema has changed since, the schema is
 * compiled here on first use. A bundle contains only the generated code.
 */
import { createRequire } from 'node:module';
import type { Ajv, Options, ValidateFunction } from 'ajv';
import { openSchema } from './result-shape.ts';
import { REPORT_SCHEMAS, type ReportName } from './report-schemas.ts';
import { METHOD_NAMES, type MethodName, RPC_METHOD_SCHEMAS } from './schemas.ts';

/** `answer` is a result as read by a client, which may be older than the daemon. `report` is a member's report. */
export type SchemaUse = 'params' | 'result' | 'answer' | 'report';
type Name = MethodName | ReportName;

export const VALIDATOR_OPTIONS: Readonly<Record<SchemaUse, Options>> = {
  params: { strict: true },
  result: { strict: true },
  answer: { strict: true },
  report: { strict: true, removeAdditional: true },
};

type Validators = Readonly<Record<string, ValidateFunction>>;
type Schemas = Readonly<Record<string, object>>;

const load = createRequire(import.meta.url);
const known = new Map<`${SchemaUse} ${Name}`, ValidateFunction>();

export const paramsValidator = (method: MethodName): ValidateFunction =>
  validatorOf('params', method);
export const resultValidator = (method: MethodName): ValidateFunction =>
  validatorOf('result', method);
export const answerValidator = (method: MethodName): ValidateFunction =>
  validatorOf('answer', method);
export const reportValidator = (name: ReportName): ValidateFunction => validatorOf('report', name);

function validatorOf(use: SchemaUse, name: Name): ValidateFunction {
  const found = known.get(`${use} ${name}`);
  if (found !== undefined) return found;
  const validate = written(use, name) ?? compile(use, name);
  known.set(`${use} ${name}`, validate);
  return validate;
}

export function schemaNames(use: SchemaUse): readonly string[] {
  return use === 'report' ? Object.keys(REPORT_SCHEMAS) : METHOD_NAMES;
}

export function schemaFor(use: SchemaUse, name: Name): object {
  if (use === 'report') return REPORT_SCHEMAS[name as ReportName];
  const schemas = RPC_METHOD_SCHEMAS[name as MethodName];
  return use === 'answer' ? openSchema(schemas.result) : schemas[use];
}

function written(use: SchemaUse, name: Name): ValidateFunction | undefined {
  try {
    const schemas = load(`./validators/${use}.json`) as Schemas;
    if (JSON.stringify(schemas[name]) !== JSON.stringify(schemaFor(use, name))) return undefined;
    return (load(`./validators/${use}.cjs`) as Validators)[name];
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return undefined;
    throw cause;
  }
}

function compile(use: SchemaUse, name: Name): ValidateFunction {
  const { Ajv: Compiler } = load('ajv') as { readonly Ajv: typeof Ajv };
  return new Compiler(VALIDATOR_OPTIONS[use]).compile(schemaFor(use, name));
}
