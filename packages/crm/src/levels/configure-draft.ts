/** What `configure` works on: a copy of the configuration, and the version it was read at. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  applyCibChange,
  changeChild,
  cibChangeBetween,
  cibConfigurationElement,
  type CibFault,
  describeCibChangeConflict,
  describeCibFault,
  type XmlElement,
} from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import {
  reportShellReceipt,
  CIB_CHANGE_ATTEMPTS_MAX,
  fetchCibConfiguration,
  sendCibChange,
  sameConfiguration,
  verifyCibChange,
} from '../shell/change.ts';
import { recordRefusedCommit } from '../shell/refused-commit.ts';
import {
  type ConfigureDraft,
  SHELL_EXIT_OK,
  type ShellExitCode,
  printShellInfo,
  reportShellError,
  SHELL_EXIT_UNSAFE,
  reportShellDaemonFault,
  type CrmShell,
  printShellWarning,
} from '../shell/shell.ts';
import { cibFaultsWithArbitrator, newCibFaults } from '@holdfast/fencing';
import { checkPostponedAgents } from './checks.ts';
import { objectPlaceFinder } from './object-places.ts';
import { confirmDraftEffects } from './configure-simulate.ts';

/** Somebody else changed the same. */
const SHELL_EXIT_CONFLICT: ShellExitCode = 103;

/** The draft of this session. While nothing is changed in it, it is read anew: it shows what is in force. */
async function currentDraft(shell: CrmShell): Promise<Result<ConfigureDraft, RpcFault>> {
  const { draft } = shell;
  if (draft !== undefined && draft.cib !== draft.before) return ok(draft);
  const read = await fetchCibConfiguration(shell);
  if (!read.ok) return read;
  const { cib, version } = read.value;
  shell.draft = { base: version, before: cib, cib };
  return ok(shell.draft);
}

/** Runs `use` with the draft, or reports why there is none. */
export async function withDraft(
  shell: CrmShell,
  use: (draft: ConfigureDraft) => ShellExitCode | Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const draft = await currentDraft(shell);
  return draft.ok ? use(draft.value) : reportShellDaemonFault(shell, draft.fault);
}

function isChanged({ before, cib }: ConfigureDraft): boolean {
  return !sameConfiguration(before, cib);
}

/** What a person is asked about before the level is left. */
export const DRAFT_CHANGES = {
  arePending: ({ draft }: CrmShell): boolean => draft !== undefined && isChanged(draft),
  discard: discardDraft,
  refuseLine: (shell: CrmShell, command: string, line: number): void => {
    if (command !== 'commit') shell.refusedLines.push(line);
    // One that was made, and did not end well in the cluster, leaves nothing behind.
    else if (DRAFT_CHANGES.arePending(shell)) shell.refusedCommit ??= line;
  },
};

export function discardDraft(shell: CrmShell): void {
  shell.draft = undefined;
  shell.draftCommands = [];
  shell.comments = [];
  shell.refusedLines = [];
  shell.refusedCommit = undefined;
  shell.objectPlaces = new Map();
}

/** Leaves `configure`: what is pending is committed. What a script could not commit is gone. */
export async function leaveConfigureLevel(shell: CrmShell): Promise<ShellExitCode> {
  const code = await commitDraft(shell, shell.options.isForced);
  if (code === SHELL_EXIT_OK || shell.place !== undefined) discardDraft(shell);
  return code;
}

/** Sends what was changed. Refused whole where it is wrong or somebody else was faster. */
export async function commitDraft(
  shell: CrmShell,
  isForced: boolean,
  confirmWithinMs?: number,
): Promise<ShellExitCode> {
  const { draft } = shell;
  if (draft === undefined || !isChanged(draft)) return SHELL_EXIT_OK;
  const incomplete = refuseIncomplete(shell, isForced || shell.options.keepsGoodLines === true);
  if (incomplete !== undefined) {
    // A refused "commit" is on record with its own reason.
    if (shell.refusedCommit === undefined)
      await recordRefusedCommit(shell, draft, 'invalid', [incomplete]);
    return reportShellError(shell, incomplete);
  }
  const ofAgents = await checkPostponedAgents(shell, draft);
  const faults = await newDraftFaults(shell, draft);
  const wrong = reportVerifiedDraft(shell, draft, faults, { isForced, ofAgents });
  if (wrong !== SHELL_EXIT_OK) {
    const reasons = [...faults.filter(isStopping).map(describeCibFault), ...ofAgents];
    await recordRefusedCommit(shell, draft, 'invalid', reasons);
    return wrong;
  }
  if (!isForced && !(await confirmDraftEffects(shell, draft)))
    return reportShellError(shell, 'nothing was committed', SHELL_EXIT_UNSAFE);
  const read = { cib: draft.before, version: draft.base };
  const answer = await sendCibChange(shell, read, draft.cib, confirmWithinMs);
  if (answer.ok) {
    discardDraft(shell);
    return reportShellReceipt(shell, answer.value);
  }
  if (answer.fault.code !== 'stale') return reportShellDaemonFault(shell, answer.fault);
  return commitAfterOthers(shell, draft, confirmWithinMs);
}

/** Commits another draft than the pending one, which stays with all that belongs to it. */
export async function commitBesideDraft(
  shell: CrmShell,
  other: ConfigureDraft,
  isForced: boolean,
): Promise<ShellExitCode> {
  const { draft, draftCommands, comments, refusedLines, refusedCommit, objectPlaces } = shell;
  shell.draft = other;
  shell.draftCommands = [];
  try {
    return await commitDraft(shell, isForced);
  } finally {
    const pending = { draft, draftCommands, comments, refusedLines, refusedCommit, objectPlaces };
    Object.assign(shell, pending);
  }
}

/**
 * A script is not whole without the lines that were refused. What a refused "commit" has left behind is not
 * made by the end of the script, whatever was allowed: "confirmed" would be lost.
 */
function refuseIncomplete(shell: CrmShell, isAllowed: boolean): string | undefined {
  const { refusedCommit, refusedLines } = shell;
  const lines = refusedCommit === undefined ? refusedLines : [refusedCommit];
  if (lines.length === 0 || (isAllowed && refusedCommit === undefined)) return undefined;
  shell.draft = undefined;
  const which = lines.length === 1 ? 'line' : 'lines';
  const others =
    refusedCommit === undefined
      ? ', or commit the valid lines with "crm --keep-good" or "commit force"'
      : '';
  return `nothing was committed because ${which} ${lines.join(', ')} failed. Fix the script${others}`;
}

/** Says what is wrong with the configuration as it would be, and was not before. */
export async function verifyDraft(shell: CrmShell, draft: ConfigureDraft): Promise<ShellExitCode> {
  return reportVerifiedDraft(shell, draft, await ownDraftFaults(shell, draft));
}

async function ownDraftFaults(
  shell: CrmShell,
  { before, cib }: ConfigureDraft,
): Promise<readonly CibFault[]> {
  const faults = newCibFaults(before, cib);
  if (faults.length === 0) return faults;
  const { hasClusterArbitrator } = await import('./corosync-file.ts');
  return cibFaultsWithArbitrator(faults, await hasClusterArbitrator(shell));
}

/** The same from the daemon, which has verified most of it before: a program that has just been started is slow. */
async function newDraftFaults(
  shell: CrmShell,
  draft: ConfigureDraft,
): Promise<readonly CibFault[]> {
  if (shell.cibFile === undefined) {
    const answer = await verifyCibChange(shell, { before: draft.before, after: draft.cib });
    if (answer.ok) return answer.value;
  }
  return ownDraftFaults(shell, draft);
}

function reportVerifiedDraft(
  shell: CrmShell,
  draft: ConfigureDraft,
  faults: readonly CibFault[],
  { isForced, ofAgents }: { readonly isForced: boolean; readonly ofAgents: readonly string[] } = {
    isForced: false,
    ofAgents: [],
  },
): ShellExitCode {
  const stopping = faults.filter(isStopping);
  reportDraftFaults(shell, draft.cib, [
    ...faults.map((fault) => ({
      // What has no id of its own is found by what it refers to.
      ids: [fault.element, fault.value],
      text: describeCibFault(fault),
      isError: isStopping(fault),
    })),
    ...ofAgents.map((text) => ({ ids: text.split(':', 1), text, isError: !isForced })),
  ]);
  if (stopping.length + ofAgents.length === 0) return SHELL_EXIT_OK;
  if (isForced) {
    printShellInfo(shell, 'committing despite the errors (force)');
    return SHELL_EXIT_OK;
  }
  return reportShellError(shell, 'nothing was committed');
}

/** Each with the line of the script that made the object, not with that of the commit. */
function reportDraftFaults(
  shell: CrmShell,
  cib: XmlElement,
  faults: readonly {
    readonly ids: readonly string[];
    readonly text: string;
    readonly isError: boolean;
  }[],
): void {
  const { place } = shell;
  const placeOf = objectPlaceFinder(shell, cib);
  for (const { ids, text, isError } of faults) {
    shell.place = ids.map(placeOf).find((found) => found !== undefined) ?? place;
    if (isError) reportShellError(shell, text);
    else printShellWarning(shell, text);
  }
  shell.place = place;
}

/** That nothing would be recovered yet is worth a warning; a step towards the fence device must be possible. */
function isStopping(fault: CibFault): boolean {
  return fault.severity === 'error' && !(fault.element === 'resources' && fault.attribute === '');
}

/** The CIB has moved on since it was read: our changes are made again on top of what others changed. */
async function commitAfterOthers(
  shell: CrmShell,
  draft: ConfigureDraft,
  confirmWithinMs: number | undefined,
): Promise<ShellExitCode> {
  for (let attempt = 1; ; attempt += 1) {
    const read = await fetchCibConfiguration(shell);
    if (!read.ok) return reportShellDaemonFault(shell, read.fault);
    const merged = onTopOf(read.value.cib, draft);
    if (!merged.ok) {
      await recordRefusedCommit(shell, draft, 'stale', [merged.fault]);
      return reportShellError(shell, merged.fault, SHELL_EXIT_CONFLICT);
    }
    const answer = await sendCibChange(shell, read.value, merged.value, confirmWithinMs);
    if (answer.ok) {
      discardDraft(shell);
      return reportShellReceipt(shell, answer.value);
    }
    if (answer.fault.code !== 'stale' || attempt >= CIB_CHANGE_ATTEMPTS_MAX)
      return reportShellDaemonFault(shell, answer.fault);
  }
}

/** `cib` with what the draft changes. */
function onTopOf(cib: XmlElement, draft: ConfigureDraft): Result<XmlElement, string> {
  const before = cibConfigurationElement(draft.before);
  const ours = cibConfigurationElement(draft.cib);
  const changed = applyCibChange(cibConfigurationElement(cib), cibChangeBetween(before, ours));
  if (changed.ok) return ok(changeChild(cib, 'configuration', () => changed.value));
  const why = describeCibChangeConflict(changed.fault);
  return fail(`${why}; nothing was committed. Run "refresh" and repeat the changes`);
}
