/** Warns about state that has appeared on this node, and that would not follow the project. */
import { ok, type Result, type Warning } from '@holdfast/agent';
import {
  addedFiles,
  briefList,
  isDataFile,
  outsideContainers,
  SAVED_FILES_LIMIT,
  savedFilesDirectory,
} from '@holdfast/compose';
import { isActive } from './containers.ts';
import { type Operation, runCommand, within } from './operation.ts';
import { writeRecord } from './record.ts';
import type { Survey } from './survey.ts';

/** The message of a warning, which is empty if nothing was found. */
type Found = Promise<Result<string, string>>;

const SEARCH_MS = 10_000;
const INTERVAL_MS_MIN = 15_000;
/** Comparing a container with its image can take seconds, so the interval grows with the duration of a search. */
const INTERVAL_FACTOR = 200;

/** Files that are older than the replicated directory are the originals of its contents. */
const FIND_NEWER = `[ -d "$1" ] && [ ! "$1" -ef "$2" ] || exit 0
created=$(stat -c %w -- "$2") || exit
[ "$created" != - ] || created=@0
find -H "$1" -type f -newerct "$created" -print -quit`;

const SEARCHES = {
  'files-left-behind': searchOldPaths,
  'containers-left-behind': searchEngine,
  'data-in-container': searchLayers,
};

/** A search that fails keeps its previous result. */
export async function localStateWarnings(
  operation: Operation,
  survey: Survey,
  maySearch: boolean,
): Promise<readonly Warning[]> {
  const { context } = operation;
  const limited = within(operation, Math.min(SEARCH_MS, operation.remainingMs() / 2));
  const searches = { ...survey.record.searches };
  const due = Object.entries(SEARCHES).filter(
    ([code]) => maySearch && context.monotonicNow() >= (searches[code]?.dueAt ?? 0),
  );
  for (const [code, search] of due) {
    const start = context.monotonicNow();
    const found = await search(limited, survey);
    searches[code] = {
      dueAt: start + Math.max(INTERVAL_MS_MIN, INTERVAL_FACTOR * (context.monotonicNow() - start)),
      message: found.ok ? found.value : (searches[code]?.message ?? ''),
    };
  }
  // A stop may follow a canceled monitor at once, and a full filesystem must not fail the monitor.
  if (due.length > 0 && !context.signal.aborted)
    await writeRecord(operation, { ...survey.record, searches }).catch(() => undefined);
  return Object.entries(searches)
    .filter(([, { message }]) => message !== '')
    .map(([code, { message }]) => ({ code, message, harmless: true }));
}

async function searchOldPaths(operation: Operation, { record }: Survey): Found {
  for (const { kind, key, source = key, directory } of record.storage ?? []) {
    if (kind !== 'bind') continue;
    const newer = await runCommand(operation, ['sh', '-c', FIND_NEWER, 'sh', source, directory]);
    if (!newer.ok) return newer;
    if (newer.value !== '')
      return ok(
        `${source} has new files, which the containers do not see and which are not replicated; move them to ${directory}, and save further files there`,
      );
  }
  return ok('');
}

async function searchEngine(operation: Operation, { record }: Survey): Found {
  const client = record.services?.find(({ engineSocket }) => engineSocket !== undefined);
  if (client?.engineSocket === undefined) return ok('');
  const names = await outsideContainers((words) => runCommand(operation, words), record.engine);
  if (!names.ok) return names;
  if (names.value.length === 0) return ok('');
  return ok(
    `service ${client.name} uses ${client.engineSocket}, and these containers would stay on this node with their volumes: ${briefList(names.value)}; if the project needs them, declare them in its Compose file`,
  );
}

async function searchLayers(operation: Operation, { record, members }: Survey): Found {
  for (const { id, name } of members.map(({ container }) => container).filter(isActive)) {
    const added = await addedFiles((words) => runCommand(operation, words), record.engine, id);
    if (!added.ok) return added;
    const data = added.value.filter(isDataFile);
    if (data.length > 0)
      return ok(
        `container ${name} keeps ${briefList(data)} outside its volumes, so the next start begins without that data, and keeps at most ${SAVED_FILES_LIMIT} of it in ${savedFilesDirectory(record.project)}; add a volume`,
      );
  }
  return ok('');
}
