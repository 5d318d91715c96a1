/**
 * Applies proposals in the agreed message order. Each is applied to the result of the previous ones, and is accepted
 * or rejected individually. Members that use the same ring protocol version produce the same result.
 */
import { fail, ok, type Result } from '@holdfast/base';
import {
  applyCibChange,
  applyPatch,
  changeChild,
  cibChangeReferenceFault,
  type CibChange,
  cibConfigurationElement,
  type CibPatch,
  describeCibChangeConflict,
  describePatchFault,
  readCibVersion,
  setNodeAttribute,
  staleCibBase,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import { markCibChangesAtRisk } from './changes-at-risk.ts';
import { type CibBranch, extendCibLineage } from './lineage.ts';
import type { CibProposal, ProposedCibOperation } from './store-inputs-and-effects.ts';
import {
  markUnconfirmedCommit,
  unconfirmedUntilMs,
  undoUnconfirmedCommits,
  withoutUnconfirmedCommits,
} from './unconfirmed-commits.ts';

export type AppliedCibProposals = {
  readonly root: XmlElement;
  readonly refused: readonly RefusedCibProposal[];
};

export type CibProposalRefusal = {
  readonly fault: string;
  /**
   * Whether the proposal failed because another change was committed first, in which case it may succeed if it is
   * submitted again.
   */
  readonly isStale: boolean;
};

export type RefusedCibProposal = CibProposalRefusal & { readonly id: string };

export function applyCibProposals(
  root: XmlElement,
  proposals: readonly CibProposal[],
  branch?: CibBranch,
): AppliedCibProposals {
  const refused: RefusedCibProposal[] = [];
  let changed = root;
  for (const proposal of proposals) {
    const next = applyProposal(changed, proposal);
    if (next.ok) changed = next.value;
    else refused.push({ id: proposal.id, ...next.fault });
  }
  if (branch === undefined || changed === root) return { root: changed, refused };
  return { root: extendCibLineage(root, changed, branch), refused };
}

function applyProposal(
  root: XmlElement,
  proposal: CibProposal,
): Result<XmlElement, CibProposalRefusal> {
  const version = readCibVersion(root);
  const stale = staleCibBase(version, proposal.base);
  const changed =
    'patch' in proposal
      ? applyExactPatch(root, proposal.patch, stale)
      : applyProposedOperation(root, proposal.operation, stale === undefined);
  if (!changed.ok) return changed;
  const { confirmUntilMs: untilMs, atRiskInTerm, user, origin } = proposal;
  const waiting =
    untilMs === undefined
      ? changed.value
      : markUnconfirmedCommit(root, changed.value, { untilMs, user, origin });
  const marked =
    atRiskInTerm === undefined ? waiting : markCibChangesAtRisk(root, waiting, atRiskInTerm);
  return ok(
    withAttributes(withClient(marked, proposal), {
      admin_epoch: String(version.adminEpoch),
      epoch: String(version.epoch + 1),
      num_updates: '0',
      'cib-last-written': proposal.writtenAt,
      'update-user': user,
      'update-origin': origin,
    }),
  );
}

function withClient(root: XmlElement, proposal: CibProposal): XmlElement {
  const { client = 'patch' in proposal ? undefined : '' } = proposal;
  if (client === undefined) return root;
  if (client !== '') return withAttributes(root, { 'update-client': client });
  const others = Object.entries(root.attributes).filter(([name]) => name !== 'update-client');
  return { ...root, attributes: Object.fromEntries(others) };
}

function applyExactPatch(
  root: XmlElement,
  patch: CibPatch,
  stale: string | undefined,
): Result<XmlElement, CibProposalRefusal> {
  if (stale !== undefined) return refuseAsStale(stale);
  const applied = applyPatch(root, patch);
  return applied.ok ? applied : fail({ fault: describePatchFault(applied.fault), isStale: false });
}

/**
 * Applies a proposed operation. `isVerified` is true if the operation was created and validated against this exact
 * document.
 */
export function applyProposedOperation(
  root: XmlElement,
  operation: ProposedCibOperation,
  isVerified: boolean,
): Result<XmlElement, CibProposalRefusal> {
  switch (operation.kind) {
    case 'set-node-attribute':
      return ok(setNodeAttribute(root, operation));
    case 'change':
      return applyChange(root, operation.change, isVerified);
    case 'confirm':
      return unconfirmedUntilMs(root) === undefined
        ? refuseAsStale('there is no longer a change awaiting confirmation')
        : ok(withoutUnconfirmedCommits(root));
    case 'undo-unconfirmed':
      return unconfirmedUntilMs(root) === operation.untilMs
        ? ok(undoUnconfirmedCommits(root).root)
        : refuseAsStale('the change to be rolled back is no longer awaiting confirmation');
  }
}

function applyChange(
  root: XmlElement,
  change: CibChange,
  isVerified: boolean,
): Result<XmlElement, CibProposalRefusal> {
  const changed = applyCibChange(cibConfigurationElement(root), change);
  if (!changed.ok) return conflict(describeCibChangeConflict(changed.fault));
  const broken = isVerified ? undefined : cibChangeReferenceFault(changed.value, change);
  if (broken !== undefined) return conflict(`after concurrent changes, ${broken}`);
  return ok(changeChild(root, 'configuration', () => changed.value));
}

function conflict(why: string): Result<never, CibProposalRefusal> {
  return refuseAsStale(`${why}; reread the configuration and retry the change`);
}

function refuseAsStale(fault: string): Result<never, CibProposalRefusal> {
  return fail({ fault, isStale: true });
}
