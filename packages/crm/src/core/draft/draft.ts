/**
 * The draft that `configure` edits. It consists of a working copy of the configuration and the version on which that
 * copy is based.
 */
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
import type { Receipt, RpcFault } from '@holdfast/ipc';
import {
  reportShellReceipt,
  CIB_CHANGE_ATTEMPTS_MAX,
  fetchCibConfiguration,
  sendCibChange,
  sameConfiguration,
  verifyCibChange,
} from '../cib/change.ts';
import { recordRefusedCommit } from '../cib/rejected-commit.ts';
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
} from '../shell.ts';
import { cibFaultsWithArbitrator, newCibFaults } from '@holdfast/fencing';
import { printResourceWarnings } from './resource-warnings.ts';
import { checkPostponedAgents, type ObjectFault, describeObjectFault } from './checks.ts';
import { objectPlaceFinder } from './object-locations.ts';
import { confirmCommit } from './simulate.ts';

/** Exit code for a conflict with a concurrent change. */
const SHELL_EXIT_CONFLICT: ShellExitCode = 103;

/**
 * Returns this session's draft. A draft that has no changes is reloaded so that it reflects the current configuration.
 */
async function currentDraft(shell: CrmShell): Promise<Result<ConfigureDraft, RpcFault>> {
  const { draft } = shell;
  if (draft !== undefined && draft.cib !== draft.before) return ok(draft);
  const read = await fetchCibConfiguration(shell);
  if (!read.ok) return read;
  const { cib, version } = read.value;
  shell.draft = { base: version, before: cib, cib };
  return ok(shell.draft);
}

/** Calls `use` with the draft, or reports the error that prevents loading it. */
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

/** Tracks the pending changes that the user is asked about before leaving the level. */
export const DRAFT_CHANGES = {
  arePending: ({ draft }: CrmShell): boolean => draft !== undefined && isChanged(draft),
  discard: discardDraft,
  refuseLine: (shell: CrmShell, command: string, line: number): void => {
    if (command !== 'commit') shell.refusedLines.push(line);
    // A commit that was applied leaves no pending changes, even if problems occurred in the cluster afterward.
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

/** Leaves `configure` and commits any pending changes. In a script, changes that cannot be committed are discarded. */
export async function leaveConfigureLevel(shell: CrmShell): Promise<ShellExitCode> {
  const code = await commitDraft(shell, shell.options.isForced);
  if (code === SHELL_EXIT_OK || shell.place !== undefined) discardDraft(shell);
  return code;
}

/** Commits the draft. The whole change is rejected if it is invalid or conflicts with a concurrent change. */
export async function commitDraft(
  shell: CrmShell,
  isForced: boolean,
  confirmWithinMs?: number,
): Promise<ShellExitCode> {
  const { draft } = shell;
  if (draft === undefined || !isChanged(draft)) return SHELL_EXIT_OK;
  const incomplete = refuseIncomplete(shell, isForced || shell.options.keepsGoodLines === true);
  if (incomplete !== undefined) {
    // A refused "commit" has already been recorded with its own reason.
    if (shell.refusedCommit === undefined)
      await recordRefusedCommit(shell, draft, 'invalid', [incomplete]);
    return reportShellError(shell, incomplete);
  }
  const ofAgents = await checkPostponedAgents(shell, draft);
  const faults = await newDraftFaults(shell, draft);
  const wrong = reportVerifiedDraft(shell, draft, faults, { isForced, ofAgents });
  if (wrong !== SHELL_EXIT_OK) {
    const reasons = [
      ...faults.filter(isStopping).map(describeCibFault),
      ...ofAgents.map(describeObjectFault),
    ];
    await recordRefusedCommit(shell, draft, 'invalid', reasons);
    return wrong;
  }
  if (!(await confirmCommit(shell, draft, { isForced, confirmWithinMs })))
    return reportShellError(shell, 'nothing was committed', SHELL_EXIT_UNSAFE);
  const read = { cib: draft.before, version: draft.base };
  const answer = await sendCibChange(shell, read, draft.cib, confirmWithinMs);
  if (answer.ok) return finishCommit(shell, draft, answer.value);
  if (answer.fault.code !== 'stale') return reportShellDaemonFault(shell, answer.fault);
  return commitAfterOthers(shell, draft, confirmWithinMs);
}

async function finishCommit(
  shell: CrmShell,
  { before, cib }: ConfigureDraft,
  receipt: Receipt,
): Promise<ShellExitCode> {
  discardDraft(shell);
  await printResourceWarnings(shell, cib, before);
  return reportShellReceipt(shell, receipt);
}

/** Commits a different draft, and preserves the pending draft and its associated state. */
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
 * Returns an error if any lines of a script were rejected, because the script is incomplete without them. Changes left
 * by a refused "commit" are never committed at the end of the script, regardless of options, because that commit's
 * "confirmed" timeout would be lost.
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

/** Reports the problems that the draft would introduce into the configuration. */
export async function verifyDraft(shell: CrmShell, draft: ConfigureDraft): Promise<ShellExitCode> {
  return reportVerifiedDraft(shell, draft, await ownDraftFaults(shell, draft));
}

async function ownDraftFaults(
  shell: CrmShell,
  { before, cib }: ConfigureDraft,
): Promise<readonly CibFault[]> {
  const faults = newCibFaults(before, cib);
  if (faults.length === 0) return faults;
  const { hasClusterArbitrator } = await import('../../host/corosync-file.ts');
  return cibFaultsWithArbitrator(faults, await hasClusterArbitrator(shell));
}

/**
 * Returns the problems that the draft would introduce. The daemon is asked first, because it has already verified
 * most of the configuration and is faster than a freshly started process.
 */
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
  {
    isForced,
    ofAgents,
  }: { readonly isForced: boolean; readonly ofAgents: readonly ObjectFault[] } = {
    isForced: false,
    ofAgents: [],
  },
): ShellExitCode {
  const stopping = faults.filter(isStopping);
  reportDraftFaults(shell, draft.cib, [
    ...faults.map((fault) => ({
      // An element without its own ID is located through the object that it refers to.
      ids: [fault.element, fault.value],
      text: describeCibFault(fault),
      isError: isStopping(fault),
    })),
    ...ofAgents.map((fault) => ({
      ids: [fault.id],
      text: describeObjectFault(fault),
      isError: !isForced,
    })),
  ]);
  if (stopping.length + ofAgents.length === 0) return SHELL_EXIT_OK;
  if (isForced) {
    printShellInfo(shell, 'committing despite the errors (force)');
    return SHELL_EXIT_OK;
  }
  return reportShellError(shell, 'nothing was committed');
}

/** Reports each problem at the script line that defined the object, rather than at the line of the commit. */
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

/**
 * Returns true if the problem blocks the commit. A missing fence device is only a warning, so that the user can still
 * commit the changes needed to configure one.
 */
function isStopping(fault: CibFault): boolean {
  return fault.severity === 'error' && !(fault.element === 'resources' && fault.attribute === '');
}

/** Reapplies the draft's changes on top of concurrent changes when the CIB has changed since it was read. */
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
    if (answer.ok) return finishCommit(shell, draft, answer.value);
    if (answer.fault.code !== 'stale' || attempt >= CIB_CHANGE_ATTEMPTS_MAX)
      return reportShellDaemonFault(shell, answer.fault);
  }
}

/** Returns `cib` with the draft's changes applied. */
function onTopOf(cib: XmlElement, draft: ConfigureDraft): Result<XmlElement, string> {
  const before = cibConfigurationElement(draft.before);
  const ours = cibConfigurationElement(draft.cib);
  const changed = applyCibChange(cibConfigurationElement(cib), cibChangeBetween(before, ours));
  if (changed.ok) return ok(changeChild(cib, 'configuration', () => changed.value));
  const why = describeCibChangeConflict(changed.fault);
  return fail(`${why}; nothing was committed. Run "refresh" and repeat the changes`);
}
