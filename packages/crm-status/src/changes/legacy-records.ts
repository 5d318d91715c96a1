/** Reads the records of 0.5.0 and earlier, which had one file for each recipe and one for each Compose project. */
import { parseJsonText, shellLine } from '@holdfast/base';
import {
  type ChangeIdentity,
  type ChangeOwner,
  type ChangeRecord,
  SETUP_DIRECTORY,
} from './record.ts';

export const LEGACY_RECIPE_PATHS: readonly string[] = [
  'service',
  'postgres',
  'vm',
  'kubernetes',
].map((recipe) => `${SETUP_DIRECTORY}/${recipe}.json`);

type LegacyRecord = {
  readonly format?: unknown;
  readonly serial?: unknown;
  readonly started?: unknown;
  readonly plan?: { readonly steps?: unknown; readonly answers?: Readonly<Record<string, string>> };
  readonly next?: unknown;
  readonly owner?: ChangeOwner | null;
};

export function recipeChange(recipe: string, subject: string): ChangeIdentity {
  const command = shellLine('crm', 'setup', recipe, '--name', subject);
  return { kind: `setup ${recipe}`, subject, command, undoCommand: `${command} --undo` };
}

/**
 * `path` is one of `LEGACY_RECIPE_PATHS`, or `compose/PROJECT/pending` in the same directory. The content of the file
 * becomes the record's `data`. Returns undefined if it is damaged.
 */
export function parseLegacyChangeRecord(path: string, text: string): ChangeRecord | undefined {
  const parsed = parseJsonText(text);
  const data = (parsed.ok ? (parsed.value ?? {}) : {}) as LegacyRecord;
  const [, recipe, project = ''] = /\/(?:(\w+)\.json|([^/]+)\/pending)$/.exec(path) ?? [];
  const identity = recipe === undefined ? deployment(project, data) : setup(recipe, data);
  const owner = data.owner ?? null;
  return identity && { ...identity, owner, startedAtMs: null, step: null, data, legacyPath: path };
}

function setup(recipe: string, record: LegacyRecord): ChangeIdentity | undefined {
  const { format, serial, started, plan } = record;
  const isValid =
    (format === 1 || format === 2) &&
    [serial, started].every((each) => Number.isInteger(each)) &&
    Array.isArray(plan?.steps);
  return isValid ? recipeChange(recipe, plan.answers?.['name'] ?? recipe) : undefined;
}

/** The file names only the project, which is usually the name of the service too. */
function deployment(subject: string, { next }: LegacyRecord): ChangeIdentity | undefined {
  const command = shellLine('crm', 'setup', 'deploy', subject);
  return typeof next === 'object' && next !== null
    ? { kind: 'setup deploy', subject, command }
    : undefined;
}
