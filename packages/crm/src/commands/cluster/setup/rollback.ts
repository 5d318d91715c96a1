/** Rolls back a setup. Earlier files are restored, and data that is moved aside is kept. */
import { existsSync, readdirSync } from 'node:fs';
import { mkdir, rename, rm, rmdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fail, hasErrorCode, ok, type Result } from '@holdfast/base';
import { planSetupUndo, type SetupRecord, type SetupUndo } from '@holdfast/bootstrap';
import { THIS_HOST } from '../../../host/cluster-hosts.ts';
import { restoreCorosyncConf } from '../../../host/corosync-link.ts';
import { restoreDivertedCommands } from '../../../host/packaged-commands.ts';
import { awaitDaemonEnd, setDaemonAtBoot } from '../../../host/service.ts';
import { revokeSshPeers } from '../../../host/ssh/trust.ts';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import { SETUP_RECORD_PATH } from './record.ts';

export const SETUP_STATE_MODE = 0o700;

/** Renames a file or directory, and returns its new path relative to the root. */
export async function setFileAside(
  { options: { root }, io }: CrmShell,
  path: string,
): Promise<string> {
  const day = new Date(io.now()).toISOString().replace(/[-:]|\..*/g, '');
  let kept = `${path}.${day}`;
  // A setup and its rollback may happen within one second; do not overwrite the earlier backup.
  for (let again = 2; existsSync(join(root, kept)); again += 1) kept = `${path}.${day}-${again}`;
  try {
    await rename(join(root, path), join(root, kept));
    return kept;
  } catch (cause) {
    if (!hasErrorCode(cause, 'EBUSY')) throw cause;
    // A mount point cannot be renamed, so its contents are moved into a subdirectory.
    const inside = join(path, basename(kept));
    await moveEntries(join(root, path), join(root, inside));
    return inside;
  }
}

/** Moves all entries except earlier backups in the directory. */
async function moveEntries(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: SETUP_STATE_MODE });
  for (const name of readdirSync(from))
    if (!name.startsWith(`${basename(from)}.`)) await rename(join(from, name), join(to, name));
}

/** Rolls back the recorded setup, and returns one message per step. */
export async function runSetupUndo(
  shell: CrmShell,
  record: SetupRecord,
): Promise<Result<readonly string[], string>> {
  const messages: string[] = [];
  for (const undo of planSetupUndo(record.completed)) {
    const done = await takeBackSetupStep(shell, undo);
    if (!done.ok) return done;
    if (done.value !== '') messages.push(done.value);
  }
  messages.push(...(await restoreCorosyncConf(shell.options.root)));
  messages.push(...(await restoreDivertedCommands(shell.options.root, THIS_HOST)));
  const revoked = await revokeSshPeers(shell.options.root);
  if (!revoked.ok)
    messages.push(`the SSH keys of the other nodes are still authorized: ${revoked.fault}`);
  await rm(join(shell.options.root, SETUP_RECORD_PATH), { force: true });
  return ok(messages);
}

export async function takeBackSetupStep(
  shell: CrmShell,
  undo: SetupUndo,
): Promise<Result<string, string>> {
  const { root, user } = shell.options;
  switch (undo.kind) {
    case 'stop': {
      const stopped = await callDaemonFromShell(shell, 'cluster.stop', { user });
      if (stopped.ok) {
        const ended = await awaitDaemonEnd(shell);
        return ended.ok ? ok('stopped holdfastd') : ended;
      }
      return stopped.fault.code === 'unreachable' ? ok('') : fail(stopped.fault.message);
    }
    case 'no-boot': {
      const done = await setDaemonAtBoot(root, false);
      return ok(done.ok ? 'holdfastd no longer starts at boot' : '');
    }
    case 'remove':
      await rm(join(root, undo.path), { force: true });
      return ok(`removed ${join(root, undo.path)}`);
    case 'put-back':
      // The file has already been restored by an interrupted undo, or the backup has been deleted.
      if (!existsSync(join(root, undo.from)))
        return ok(
          `${join(root, undo.from)} does not exist, so ${join(root, undo.path)} is left unchanged`,
        );
      if (dirname(undo.from) === undo.path) {
        await moveEntries(join(root, undo.from), join(root, undo.path));
        await rmdir(join(root, undo.from));
      } else await rename(join(root, undo.from), join(root, undo.path));
      return ok(`restored ${join(root, undo.path)}`);
    case 'set-aside': {
      const path = join(root, undo.path);
      if (!existsSync(path) || readdirSync(path).length === 0) return ok('');
      const kept = await setFileAside(shell, undo.path);
      await mkdir(path, { recursive: true, mode: SETUP_STATE_MODE });
      return ok(`the cluster's state is saved in ${join(root, kept)}`);
    }
  }
}
