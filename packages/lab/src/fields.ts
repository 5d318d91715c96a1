/**
 * Validates user-written configuration. Every field must be known and have the right type. An error names the
 * location, the value and the fix.
 */
import { fail, isRecord, nearestWord, ok, type Result } from '@holdfast/base';

export type Fields = Readonly<Record<string, unknown>>;

/** Returns undefined if the value is valid, otherwise a description of the expected value. */
export type FieldCheck = (value: unknown) => string | undefined;

export type FieldSpec = { readonly check: FieldCheck; readonly default?: unknown };

/** Validates an object against `specs`. A field without a default is required. */
export function readFields(
  value: unknown,
  place: string,
  specs: Readonly<Record<string, FieldSpec>>,
): Result<Fields, string> {
  if (!isRecord(value)) return fail(`${place} must be a JSON object`);
  for (const name of Object.keys(value)) {
    if (Object.hasOwn(specs, name)) continue;
    const meant = nearestWord(name, Object.keys(specs));
    const hint =
      meant === undefined
        ? `valid fields are ${Object.keys(specs).join(', ')}`
        : `did you mean ${meant}?`;
    return fail(`${place} has an unknown field ${name}; ${hint}`);
  }
  const read: Record<string, unknown> = {};
  for (const [name, spec] of Object.entries(specs)) {
    const given = value[name];
    if (given === undefined && 'default' in spec) {
      if (spec.default !== undefined) read[name] = spec.default;
      continue;
    }
    const wrong = spec.check(given);
    if (wrong === undefined) {
      read[name] = given;
      continue;
    }
    const said = given === undefined ? 'is missing' : `is ${JSON.stringify(given)}`;
    return fail(`${place}: ${name} ${said}; it must be ${wrong}`);
  }
  return ok(read);
}

/** Returns the value if it is a string, otherwise an empty string. */
export function textOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

export const textField: FieldCheck = (value) =>
  typeof value === 'string' && value !== '' ? undefined : 'a non-empty string';

/** Accepts a name that is safe to use in a file name. */
export const nameField: FieldCheck = (value) =>
  typeof value === 'string' && /^[\w.-]{1,64}$/.test(value)
    ? undefined
    : 'a name consisting of letters, digits, dots and dashes';

export const flagField: FieldCheck = (value) =>
  typeof value === 'boolean' ? undefined : 'true or false';

export const portField: FieldCheck = integerField(1, 65_535);

export function integerField(least: number, most: number): FieldCheck {
  return (value) =>
    typeof value === 'number' && Number.isInteger(value) && value >= least && value <= most
      ? undefined
      : `an integer from ${least} to ${most}`;
}

export function oneOfField(...words: readonly string[]): FieldCheck {
  return (value) =>
    typeof value === 'string' && words.includes(value) ? undefined : `one of ${words.join(', ')}`;
}

export const textListField: FieldCheck = (value) =>
  Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === 'string')
    ? undefined
    : 'a non-empty list of strings';

export const textTableField: FieldCheck = (value) =>
  isRecord(value) && Object.values(value).every((each) => typeof each === 'string')
    ? undefined
    : 'an object with string values';

export const listField: FieldCheck = (value) => (Array.isArray(value) ? undefined : 'a list');

export const anyField: FieldCheck = () => undefined;
