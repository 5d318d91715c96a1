/** Moves unfinished changes of formats 3 to 5, which had one file for each recipe and Compose project, to the runner's file. */
import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { sha256, shellLine } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValue } from '@holdfast/crm-language';
import {
  CHANGE_RECORDS_PATH,
  type ChangeIdentity,
  type ChangeRecord,
  type ChangeRecords,
  isSameChange,
  NO_CHANGE_RECORDS,
  parseChangeRecords,
  recipeChange,
  SETUP_DIRECTORY,
} from '@holdfast/crm-status';
import { namesIn, readJson, replaceJson } from './files.ts';
import { convertRollback, type StoredStep } from './rollback.ts';

const RECIPES = ['service', 'postgres', 'vm', 'kubernetes'];

/** The content of an old file, which becomes the record's `data`. A setup has `plan`, and a deployment `next`. */
type Progress = {
  readonly plan?: { readonly steps?: StoredStep[]; readonly answers?: { readonly name?: string } };
  readonly next?: object;
};

type OldFile = { readonly path: string; readonly identify: (data: Progress) => ChangeIdentity };

export function migrateSetups(root: string, cib: XmlElement): void {
  const path = join(root, CHANGE_RECORDS_PATH);
  const stored = existsSync(path)
    ? parseChangeRecords(readFileSync(path, 'utf8'))
    : NO_CHANGE_RECORDS;
  // The next command that changes the hosts repairs or reports a damaged file.
  if (stored === undefined) return;
  const files = oldFiles(join(root, SETUP_DIRECTORY), cib)
    .filter((each) => existsSync(each.path))
    .map((each) => ({ ...each, data: readJson(each.path) as Progress }));
  const intact = files.filter(({ data }) => planOf(data) !== undefined);
  const adopted = intact.reduce(adopt, stored);
  const records = adopted.records.map(withCurrentRollback);
  if (JSON.stringify(stored) !== JSON.stringify({ ...adopted, records })) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    replaceJson(path, stored, { ...adopted, serial: stored.serial + 1, records });
  }
  for (const each of intact) rmSync(each.path);
  const damaged = files.find((each) => !intact.includes(each));
  if (damaged !== undefined)
    throw new Error(`${damaged.path} is damaged; copy it from the other node, or remove it`);
}

function oldFiles(directory: string, cib: XmlElement): readonly OldFile[] {
  return [
    ...RECIPES.map((recipe) => ({
      path: join(directory, `${recipe}.json`),
      identify: ({ plan }: Progress) => recipeChange(recipe, plan?.answers?.name ?? recipe),
    })),
    ...namesIn(join(directory, 'compose')).map((project) => ({
      path: join(directory, 'compose', project, 'pending'),
      identify: () => deploymentOf(project, cib),
    })),
  ];
}

function deploymentOf(project: string, cib: XmlElement): ChangeIdentity {
  const resource = everyResourceElement(cib).find(
    (each) =>
      each.attributes['type'] === 'compose' &&
      nvpairValue(each, 'instance_attributes', 'project') === project,
  );
  const subject = resource?.attributes['id']?.replace(/-service$/, '') ?? project;
  return { kind: 'setup deploy', subject, command: shellLine('crm', 'setup', 'deploy', subject) };
}

/** Returns a digest that is the same for both nodes' copies, however far each has got. */
function planOf(data: unknown): string | undefined {
  const { plan, next } = (data ?? {}) as Progress;
  const content = Array.isArray(plan?.steps) ? plan : next;
  return content && sha256(JSON.stringify(content));
}

/** The peer may have converted its copy long ago, and the change may have been finished since. */
function adopt(
  stored: ChangeRecords,
  { path, identify, data }: OldFile & { readonly data: Progress },
): ChangeRecords {
  const digest = planOf(data) ?? '';
  const { records, converted = [] } = stored;
  if (converted.includes(digest)) return stored;
  const startedAtMs = Math.round(statSync(path).mtimeMs);
  const record = { ...identify(data), owner: null, startedAtMs, step: null, data };
  return {
    ...stored,
    records: records.some((each) => isSameChange(each, record) && planOf(each.data) === digest)
      ? records
      : [...records.filter((each) => !isSameChange(each, record)), record],
    converted: [...converted, digest],
  };
}

/** Also applies to an old plan that 0.6.0 has continued. */
function withCurrentRollback(record: ChangeRecord): ChangeRecord {
  const data = (record.data ?? {}) as Progress;
  const steps = data.plan?.steps;
  return Array.isArray(steps)
    ? { ...record, data: { ...data, plan: { ...data.plan, steps: convertRollback(steps) } } }
    : record;
}
