/**
 * Copies of the configuration to try changes on, where `crm_shadow` keeps its own. Beside each lies what it was
 * copied from: whoever commits it brings over what was changed in it, and nothing else.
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
import { writeHostFile } from '../host/replace-file.ts';
import { openCibFile, readCibFile } from './cib-file.ts';
import type { CrmShell, ShellCibFile } from './shell.ts';

/** A version that no configuration has: what was made from it is merged, and replaces nothing. */
export const NO_CIB_VERSION = 'none';

/** Only the owner may read it: it holds passwords. */
const FILE_MODE = 0o600;
const PREFIX = 'shadow.';
/** `cib use live` goes back to the cluster. */
export const LIVE_CIB = 'live';

/** That of Pacemaker's commands: other users than root and hacluster have their copies at home. */
function copiesFolder({ options }: CrmShell): string {
  const { CIB_shadow_dir: chosen = '' } = process.env;
  if (chosen !== '') return chosen;
  const isAdministrator = /^(root|hacluster|uid 0)$/.test(options.user);
  return isAdministrator ? join(options.root, SHADOW_CIB_FOLDER) : join(homedir(), '.cib');
}

/** What `CIB_shadow` or `CIB_file` names; undefined: the cluster's own configuration is meant. */
export function cibFileOfShell(shell: CrmShell): ShellCibFile | undefined {
  const path = cibFileOfEnvironment(process.env, copiesFolder(shell));
  return path === undefined ? undefined : openCibFile(shell, path);
}

/** Goes on with the CIB in a file; undefined: with that of the cluster. */
export function chooseCibFile(shell: CrmShell, path: string | undefined): void {
  shell.cibFile = path === undefined ? undefined : openCibFile(shell, path);
  expireDraftBase(shell);
}

/** Another configuration may have the version that the draft was read at. */
export function expireDraftBase({ draft }: CrmShell): void {
  if (draft !== undefined) draft.base = NO_CIB_VERSION;
}

export function cibCopyPath(shell: CrmShell, name: string): Result<string, string> {
  if (name !== LIVE_CIB && /^\w[\w.-]*$/.test(name))
    return ok(shadowCibPath(name, copiesFolder(shell)));
  return fail(
    `"${name}" is not a valid name for a copy: use letters, digits, ".", "_" and "-"; "${LIVE_CIB}" is reserved`,
  );
}

/** The name of a copy; any other file is called by its own. */
export function cibFileName(path: string): string {
  const name = basename(path);
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name;
}

export async function cibCopyNames(shell: CrmShell): Promise<readonly string[]> {
  const files = await readdir(copiesFolder(shell)).catch(() => []);
  return files
    .filter((file) => file.startsWith(PREFIX) && !file.endsWith('.new'))
    .map(cibFileName)
    .sort();
}

/** `origin`: what the cluster had; absent where the copy comes from elsewhere. */
export async function writeCibCopy(
  path: string,
  cib: XmlElement,
  origin: XmlElement | undefined,
): Promise<void> {
  // An old copy beside a new origin would look as if somebody had taken back in it what others changed since.
  await rm(shadowCibOriginPath(path), { force: true });
  await writeHostFile(path, formatXml(cib), { mode: FILE_MODE });
  if (origin !== undefined)
    await writeHostFile(shadowCibOriginPath(path), formatXml(origin), { mode: FILE_MODE });
}

/** What the cluster had when the copy was made. */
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
