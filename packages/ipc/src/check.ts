/** Validates values against the RPC schemas. */
import { fail, ok, type Result } from '@holdfast/base';
import type { ErrorObject, ValidateFunction } from 'ajv';
import { reduceToShape, shapeOfSchema } from './result-shape.ts';
import { type MethodName, type Methods, RPC_METHOD_SCHEMAS } from './schemas.ts';
import { answerValidator, paramsValidator, resultValidator } from './validators.ts';

/** Returns `value` as the parameters of `method`, or a validation error. */
export function checkParams<Name extends MethodName>(
  method: Name,
  value: unknown,
): Result<Methods[Name]['params'], string> {
  const wrong = faultOf(paramsValidator(method), value);
  return wrong === undefined ? ok(value as Methods[Name]['params']) : fail(wrong);
}

/** Returns `value` as the result of `method`, or a validation error. */
export function checkResult<Name extends MethodName>(
  method: Name,
  value: unknown,
): Result<Methods[Name]['result'], string> {
  const wrong = faultOf(resultValidator(method), value);
  return wrong === undefined ? ok(value as Methods[Name]['result']) : fail(wrong);
}

/**
 * Reads a result from a daemon that may be newer than the client. Drops unknown fields and replaces unknown enum
 * values.
 */
export function readRpcResult<Name extends MethodName>(
  method: Name,
  value: unknown,
): Result<Methods[Name]['result'], string> {
  const wrong = faultOf(answerValidator(method), value);
  if (wrong !== undefined) return fail(wrong);
  const shape = shapeOfSchema(RPC_METHOD_SCHEMAS[method].result);
  return ok(reduceToShape(shape, value) as Methods[Name]['result']);
}

function faultOf(validate: ValidateFunction, value: unknown): string | undefined {
  return validate(value) ? undefined : sentence(validate.errors?.[0]);
}

function sentence(error: ErrorObject | undefined): string {
  if (error === undefined) return 'it does not match its schema';
  const where = error.instancePath === '' ? 'it' : error.instancePath.slice(1).replaceAll('/', '.');
  const what: unknown = error.params['additionalProperty'];
  const extra = typeof what === 'string' ? ` (${what})` : '';
  return `${where} ${error.message ?? 'does not match'}${extra}`;
}
