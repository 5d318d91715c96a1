/** Validates an agent's parameter values against their specifications and converts them. */
import { fail, nearestWord, ok, parseDuration, type Result, ownValue } from '@holdfast/base';
import type {
  ParameterFault,
  ParameterSpec,
  ParameterSpecs,
  ParameterValue,
} from './parameters.ts';

export type Given = Readonly<Record<string, string>>;

/** Anything that declares parameters and can therefore be validated, including every agent. */
export type Parametrised = {
  readonly parameters: ParameterSpecs;
  /** Prefixes of parameter names that the agent ignores because they belong to another component, such as `pcmk_`. */
  readonly foreignPrefixes: readonly string[];
};

type Checked = Result<Readonly<Record<string, ParameterValue>>, readonly ParameterFault[]>;

const BOOLEAN_WORDS: Readonly<Record<string, boolean>> = {
  true: true,
  yes: true,
  on: true,
  y: true,
  '1': true,
  false: false,
  no: false,
  off: false,
  n: false,
  '0': false,
};

/**
 * Returns all errors in `given`, including unknown names, for use at configuration time. At run time an agent ignores
 * unknown names, because the cluster adds its own.
 */
export function checkParameters(agent: Parametrised, given: Given): readonly ParameterFault[] {
  const faults: ParameterFault[] = [];
  const names = aliasesOf(agent.parameters);
  for (const name of Object.keys(given)) {
    if (names.has(name) || agent.foreignPrefixes.some((prefix) => name.startsWith(prefix)))
      continue;
    const suggestion = nearestWord(name, names.keys());
    faults.push({ kind: 'unknown-parameter', name, suggestion });
  }
  const checked = convertParameters(agent.parameters, given);
  return checked.ok ? faults : [...faults, ...checked.fault];
}

/** Validates and converts the values and applies defaults. Unknown names are omitted. */
export function convertParameters(specs: ParameterSpecs, given: Given): Checked {
  const words = canonical(specs, given);
  const values: Record<string, ParameterValue> = {};
  for (const [name, spec] of Object.entries(specs)) {
    const word = words.get(name);
    if (word !== undefined) values[name] = read(spec, word);
    else if (spec.default !== undefined) values[name] = spec.default;
  }
  const faults = [...missing(specs, values), ...badValues(specs, values, words)];
  if (faults.length > 0) return fail(faults);
  for (const [name, spec] of Object.entries(specs)) {
    if (spec.type !== 'duration') continue;
    const length = parseDuration(String(values[name] ?? ''));
    if (length.ok) values[name] = length.value;
  }
  return ok(values);
}

/**
 * Converts each parameter independently. An invalid value is replaced by the parameter's default, or by an empty
 * string if the parameter is a required string.
 */
export function validParameters(
  specs: ParameterSpecs,
  given: Given,
): Readonly<Record<string, ParameterValue>> {
  const values: Record<string, ParameterValue> = {};
  for (const [name, spec] of Object.entries(specs)) {
    const own = convertParameters({ [name]: spec }, given);
    const usable = own.ok ? own : convertParameters({ [name]: spec }, {});
    if (usable.ok) Object.assign(values, usable.value);
    else if (spec.type === 'string') values[name] = '';
  }
  return values;
}

/** Maps every accepted name, including aliases, to its canonical name. */
function aliasesOf(specs: ParameterSpecs): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const name of Object.keys(specs)) names.set(name, name);
  for (const [name, spec] of Object.entries(specs)) {
    for (const alias of spec.aliases ?? []) if (!names.has(alias)) names.set(alias, name);
  }
  return names;
}

/**
 * Returns the values keyed by canonical name. An alias applies only if the canonical name is not set. An empty value
 * counts as unset.
 */
function canonical(specs: ParameterSpecs, given: Given): ReadonlyMap<string, string> {
  const words = new Map<string, string>();
  for (const [name, spec] of Object.entries(specs)) {
    for (const spelt of [name, ...(spec.aliases ?? [])]) {
      const word = ownValue(given, spelt);
      if (word === undefined || word === '' || words.has(name)) continue;
      words.set(name, word);
    }
  }
  return words;
}

/**
 * Converts a string to the parameter's type. An invalid string is returned unchanged, so that `isParameterValue`
 * rejects it.
 */
function read(spec: ParameterSpec, word: string): ParameterValue {
  switch (spec.type) {
    case 'integer':
      return /^[+-]?\d{1,15}$/.test(word.trim()) ? Number(word) : word;
    case 'boolean':
      return ownValue(BOOLEAN_WORDS, word.trim().toLowerCase()) ?? word;
    case 'string':
    case 'duration':
      return word;
  }
}

type Values = Readonly<Record<string, ParameterValue>>;

function missing(specs: ParameterSpecs, values: Values): readonly ParameterFault[] {
  return Object.entries(specs)
    .filter(([name, { required }]) => required === true && values[name] === undefined)
    .map(([name]) => ({ kind: 'missing-parameter', name }));
}

function badValues(
  specs: ParameterSpecs,
  values: Values,
  words: ReadonlyMap<string, string>,
): readonly ParameterFault[] {
  return Object.entries(specs)
    .filter(([name, spec]) => values[name] !== undefined && !isParameterValue(spec, values[name]))
    .map(([name, spec]) => {
      const value = spec.isPrivate === true ? '******' : (words.get(name) ?? String(values[name]));
      return { kind: 'bad-value', name, value, expected: expectedParameterValue(spec) };
    });
}

export function isParameterValue(spec: ParameterSpec, value: ParameterValue): boolean {
  switch (spec.type) {
    case 'string':
      return (
        typeof value === 'string' &&
        (spec.values?.includes(value) ?? true) &&
        (spec.pattern === undefined || new RegExp(spec.pattern, 'u').test(value))
      );
    case 'integer':
      return (
        typeof value === 'number' &&
        Number.isInteger(value) &&
        value >= (spec.minimum ?? -Infinity) &&
        value <= (spec.maximum ?? Infinity)
      );
    case 'boolean':
      return typeof value === 'boolean';
    case 'duration':
      return parseDuration(String(value)).ok;
  }
}

/** Describes the values that a parameter accepts, for use in error messages. */
export function expectedParameterValue(spec: ParameterSpec): string {
  switch (spec.type) {
    case 'string':
      if (spec.values !== undefined) return `expected one of ${spec.values.join(', ')}`;
      return spec.pattern === undefined
        ? 'expected a string'
        : `expected a string that matches ${spec.pattern}`;
    case 'integer': {
      const from = spec.minimum === undefined ? '' : ` from ${spec.minimum}`;
      const to = spec.maximum === undefined ? '' : ` to ${spec.maximum}`;
      return `expected an integer${from}${to}`;
    }
    case 'boolean':
      return 'expected true or false';
    case 'duration':
      return 'expected a duration, such as 20s or 1500ms';
    default:
      // Reachable only if the definition was not type-checked.
      return 'its type in the definition must be string, integer, boolean or duration';
  }
}
