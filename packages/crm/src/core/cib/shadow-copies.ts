/**
 * Shadow copies of the configuration, used for trying out changes. They are stored in the directory that `crm_shadow`
 * uses. The original is saved next to each copy, so that a commit applies only the changes made in the copy.
 */
import { readdir, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import {
  cibFileOfEnvironment,
  formatXml,
  SHADOW_CIB_FOLDER,
  shadowCibOriginPath,
  shadowCibPath,
  type XmlElement,
} from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { writeHostFile } from '../../host/replace-file.ts';
import { openCibFile, readCibFile } from './file.ts';
import type { CrmShell, ShellCibFile } from '../shell.ts';

/**
 * A version that no configuration has. A draft based on this version is merged into the configuration instead of
 * replacing it.
 */
export const NO_CIB_VERSION = 'none';

/** Readable only by the owner, because a copy contains passwords. */
const FILE_MODE = 0o600;
const PREFIX = 'shadow.';
/** `cib use live` switches back to the live cluster. */
export const LIVE_CIB = 'live';

/**
 * Returns the directory that Pacemaker's tools use. Users other than root and hacluster keep their copies in their
 * home directory.
 */
function copiesDirectory({ options }: CrmShell): string {
  const { CIB_shadow_dir: chosen = '' } = process.env;
  if (chosen !== '') return chosen;
  const isAdministrator = /^(root|hacluster|uid 0)$/.test(options.user);
  return isAdministrator ? join(options.root, SHADOW_CIB_FOLDER) : join(homedir(), '.cib');
}

/** Returns the file selected by `CIB_shadow` or `CIB_file`, or undefined for the live configuration. */
export function cibFileOfShell(shell: CrmShell): ShellCibFile | undefined {
  const path = cibFileOfEnvironment(process.env, copiesDirectory(shell));
  return path === undefined ? undefined : openCibFile(shell, path);
}

/** Switches to the CIB in the given file, or to the live CIB if `path` is undefined. */
export function chooseCibFile(shell: CrmShell, path: string | undefined): void {
  shell.cibFile = path === undefined ? undefined : openCibFile(shell, path);
  expireDraftBase(shell);
}

/** Invalidates the draft's base version, because a different configuration may have the same version number. */
export function expireDraftBase({ draft }: CrmShell): void {
  if (draft !== undefined) draft.base = NO_CIB_VERSION;
}

export function cibCopyPath(shell: CrmShell, name: string): Result<string, string> {
  if (name !== LIVE_CIB && /^\w[\w.-]*$/.test(name))
    return ok(shadowCibPath(name, copiesDirectory(shell)));
  return fail(
    `"${name}" is not a valid name for a copy: use letters, digits, ".", "_" and "-"; "${LIVE_CIB}" is reserved`,
  );
}

/** Returns the name of a copy, or the file name of any other file. */
export function cibFileName(path: string): string {
  const name = basename(path);
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name;
}

export async function cibCopyNames(shell: CrmShell): Promise<readonly string[]> {
  const files = await readdir(copiesDirectory(shell)).catch(() => []);
  return files
    .filter((file) => file.startsWith(PREFIX) && !file.endsWith('.new'))
    .map(cibFileName)
    .sort();
}

/**
 * Writes a copy. `origin` is the live CIB from which the copy was made, or undefined if the copy came from another
 * source.
 */
export async function writeCibCopy(
  path: string,
  cib: XmlElement,
  origin: XmlElement | undefined,
): Promise<void> {
  // Remove the origin first. An old copy paired with a new origin would appear to revert the changes that others made
  // in the meantime.
  await rm(shadowCibOriginPath(path), { force: true });
  await writeHostFile(path, formatXml(cib), { mode: FILE_MODE });
  if (origin !== undefined)
    await writeHostFile(shadowCibOriginPath(path), formatXml(origin), { mode: FILE_MODE });
}

/** Returns the live CIB as it was when the copy was made. */
export function readCibCopyOrigin(
  shell: CrmShell,
  path: string,
): Promise<Result<XmlElement, RpcFault>> {
  return readCibFile(shell, shadowCibOriginPath(path));
}

export async function deleteCibCopy(path: string): Promise<void> {
  await rm(path);
  await rm(shadowCibOriginPath(path), { force: true });
}
