/** Lists the files that belong to a resource, for comparisons, copies and backups. */
import { join, resolve } from 'node:path';
import { isBelow, isHostFile, LISTED_FILES_MAX } from '@holdfast/base';
import type { Inspection } from './inspection.ts';
import type { PathState } from './paths.ts';
import type { ListedFile } from './request.ts';
import { isSettingLink, walkTree } from './trees.ts';

const CERTBOT_LINEAGE = /^(.*\/letsencrypt)\/live\/([^/]+)/;

export async function listServiceFiles(inspection: Inspection): Promise<readonly ListedFile[]> {
  const { files, settings, request } = inspection;
  const shared = [...files.values()].filter(({ mustMatch }) => mustMatch).map(({ path }) => path);
  const programs = [...files.values()]
    .map(({ path }) => path)
    .filter((path) => !shared.includes(path) && !settings.has(path));
  const direct = (kind: ListedFile['kind'], paths: Iterable<string>): readonly ListedFile[] =>
    [...paths]
      .filter((path) => path.startsWith('/'))
      .map((path) => ({ path: resolve(path), source: resolve(path), kind, isIndirect: false }));
  const list = new FileList(inspection);
  for (const file of [
    ...direct('local', request.localFiles ?? []),
    ...direct('shared', [...request.sharedFiles, ...shared]),
    ...direct('setting', settings),
    ...direct('program', programs),
  ])
    await list.add(file);
  for (const file of list.files.flatMap(renewalFiles)) await list.add(file);
  // Two resources may share a directory, in which each has its own local files.
  for (const file of direct(
    'local',
    request.resources.flatMap(({ localFiles = [] }) => localFiles),
  ))
    if (list.files.some(({ path }) => isBelow(path, file.path))) await list.add(file);
  return list.files;
}

/** With these files, the other node can renew certbot's certificate after a failover. */
function renewalFiles({ path, kind }: ListedFile): readonly ListedFile[] {
  const [source, top = '', name = ''] = CERTBOT_LINEAGE.exec(path) ?? [];
  if (source === undefined) return [];
  const common = kind === 'local' ? [] : ['accounts', 'renewal-hooks'];
  return [`live/${name}`, `renewal/${name}.conf`, ...common].map((each) => ({
    path: join(top, each),
    source,
    kind: kind === 'local' ? kind : 'setting',
    isIndirect: true,
  }));
}

class FileList {
  readonly files: ListedFile[] = [];
  readonly #inspection: Inspection;
  readonly #seen = new Set<string>();

  constructor(inspection: Inspection) {
    this.#inspection = inspection;
  }

  /** Adds a path, the links on the way to it, and the targets of the links below it. */
  async add(file: ListedFile): Promise<void> {
    const { state, links } = await this.#inspection.paths.trace(file.path);
    if (!isListable(file, state)) return;
    const owner = state.kind === 'found' ? state.stats.uid : 0;
    // A user must not make root copy another user's file by linking to it.
    if (links.some(({ uid }) => uid !== 0 && uid !== owner)) return;
    for (const { path } of links)
      if (!isHostFile(path)) this.#push(await this.#withKind(file, path), path);
    const target = await this.#withKind(file, state.path);
    if (this.#push(target, state.path)) await this.#addLinksBelow(target, state.path);
  }

  async #withKind(file: ListedFile, path: string): Promise<ListedFile> {
    const { request, paths } = this.#inspection;
    const data = file.kind === 'setting' ? request.op.parameters['pgdata'] : undefined;
    const isInData = data !== undefined && isBelow((await paths.look(data)).path, path);
    return isInData ? { ...file, kind: 'database' } : file;
  }

  #push(file: ListedFile, path: string): boolean {
    const key = [file.kind, file.source, path].join('\0');
    if (this.#seen.has(key)) return false;
    this.#seen.add(key);
    this.files.push({ ...file, path, isIndirect: file.isIndirect || path !== file.source });
    return true;
  }

  async #addLinksBelow(file: ListedFile, directory: string): Promise<void> {
    const { entries, isComplete } = await walkTree(this.#inspection, directory, {
      followsLinkTo: () => false,
      contents: 'none',
    });
    if (!isComplete) throw new Error(`${file.source} has more than ${LISTED_FILES_MAX} entries`);
    for (const { path, state, isFollowed } of entries.filter((each) => 'state' in each))
      if (!isFollowed && state.kind === 'found' && isSettingLink(state))
        await this.add({ ...file, path, isIndirect: true });
  }
}

function isListable({ path, kind, isIndirect }: ListedFile, state: PathState): boolean {
  if (['shared', 'local'].includes(kind) && !isIndirect)
    return ['found', 'missing'].includes(state.kind);
  return state.kind === 'found' && ![path, state.path].some(isHostFile);
}
