/** Reads the mutations: deliberate bugs, stored as text edits to the compiled code of the product. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Ajv, type ErrorObject, type JSONSchemaType, type ValidateFunction } from 'ajv';

export type Edit = {
  /** The path of a compiled file, relative to the root of the repository. */
  readonly file: string;
  /** Text that must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
};

type MutationEntry = {
  readonly name: string;
  /** Describes the bug. */
  readonly change: string;
  /** Describes a sequence of faults and operator actions in which the bug causes harm. */
  readonly harm: string;
  /** The value of `--exercise` with which to search for the bug, if few of the default seeds reach its code. */
  readonly exercise?: string;
  readonly edits: readonly Edit[];
};

export type Mutation = MutationEntry & {
  /** The name of the file that defines the mutation, without `.json`. */
  readonly area: string;
};

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const MUTATIONS_DIRECTORY = join(ROOT, 'tools/simulator/mutations');

const SCHEMA: JSONSchemaType<MutationEntry> = {
  type: 'object',
  required: ['name', 'change', 'harm', 'edits'],
  additionalProperties: false,
  properties: {
    name: { type: 'string', pattern: '^[a-z0-9]+(-[a-z0-9]+)*$' },
    change: { type: 'string', minLength: 1 },
    harm: { type: 'string', minLength: 1 },
    exercise: {
      type: 'string',
      nullable: true,
      enum: [
        'technician',
        'service-checks',
        'ticket-merges',
        'lease-expiry',
        'stale-starts',
        'short-delays',
        'yielding',
        'disk-faults',
        'postgres',
        'volume',
        'live-migration',
        'advice',
      ],
    },
    edits: {
      type: 'array',
      minItems: 1,
      items: {
        type: 'object',
        required: ['file', 'find', 'replace'],
        additionalProperties: false,
        properties: {
          file: { type: 'string', pattern: '^(packages|agents)/[\\w-]+/dist(/[\\w-]+)+\\.js$' },
          find: { type: 'string', minLength: 1 },
          replace: { type: 'string' },
        },
      },
    },
  },
};

/**
 * Returns the mutations of all JSON files in `directory`, ordered by file name.
 *
 * @throws If a file is invalid or a name is used twice. The message names the file, the entry and the problem.
 */
export function loadMutations(directory: string = MUTATIONS_DIRECTORY): readonly Mutation[] {
  const validate = new Ajv({ validateSchema: false }).compile(SCHEMA);
  const files = readdirSync(directory).filter((name) => name.endsWith('.json'));
  const mutations = new Map<string, Mutation>();
  for (const file of files.sort()) {
    const path = join(directory, file);
    for (const [index, value] of readEntries(path).entries()) {
      const place = `${path}: entry ${index + 1}`;
      const entry = checkEntry(validate, value, place);
      const other = mutations.get(entry.name);
      if (other !== undefined)
        throw new Error(`${place}: the name ${entry.name} is already used in ${other.area}.json`);
      mutations.set(entry.name, { ...entry, area: basename(file, '.json') });
    }
  }
  return [...mutations.values()];
}

function readEntries(path: string): readonly unknown[] {
  const entries = withErrorPrefix(path, (): unknown => JSON.parse(readFileSync(path, 'utf8')));
  if (!Array.isArray(entries)) throw new Error(`${path}: expected an array of mutations`);
  return entries;
}

function checkEntry(
  validate: ValidateFunction<MutationEntry>,
  value: unknown,
  place: string,
): MutationEntry {
  if (validate(value)) return value;
  throw new Error(`${place}: ${(validate.errors ?? []).map(describeSchemaError).join('; ')}`);
}

function describeSchemaError({ instancePath, message, params }: ErrorObject): string {
  const subject = instancePath === '' ? 'the entry' : instancePath.slice(1);
  const property: unknown = params['additionalProperty'];
  return typeof property === 'string'
    ? `${subject} has the unknown property "${property}"`
    : `${subject} ${message ?? 'is invalid'}`;
}

/**
 * Applies the edits to `source` in order, each to the result of the previous one.
 *
 * @throws If the text to find does not occur exactly once.
 */
export function applyEdits(source: string, edits: readonly Edit[]): string {
  let text = source;
  for (const { file, find, replace } of edits) {
    const start = text.indexOf(find);
    if (start < 0 || text.includes(find, start + 1)) {
      const problem = start < 0 ? 'does not occur' : 'occurs more than once';
      throw new Error(
        `${file}: the text ${JSON.stringify(find)} ${problem}; run npm run build, and update the mutation if the code has changed`,
      );
    }
    text = text.slice(0, start) + replace + text.slice(start + find.length);
  }
  return text;
}

/** Returns the mutated text of each file that the mutation changes, by absolute path. Nothing is written. */
export function mutatedSources({ name, edits }: Mutation): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const edit of edits) {
    const path = join(ROOT, edit.file);
    const mutated = withErrorPrefix(`mutation ${name}`, () =>
      applyEdits(sources.get(path) ?? readFileSync(path, 'utf8'), [edit]),
    );
    sources.set(path, mutated);
  }
  return sources;
}

function withErrorPrefix<T>(prefix: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    throw new Error(`${prefix}: ${message}`, { cause: error });
  }
}
