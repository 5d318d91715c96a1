/** Applies client changes to the committed configuration, and rejects invalid changes with a specific error. */
import { fail, ok, type Result, SECRET_MASK } from '@holdfast/base';
import {
  applyCibChange,
  type CibChange,
  cibChangeBetween,
  cibConfigurationElement,
  type CibFault,
  describeCibChangeConflict,
  describeCibFault,
  describeCibReadFault,
  firstChild,
  formatCibVersion,
  type CibWithRecords,
  guardCibDataRecords,
  keepCibDataRecords,
  newMaskedValues,
  parseXml,
  readCibVersion,
  type XmlElement,
} from '@holdfast/cib';
import type { CorosyncConf } from '@holdfast/corosync-conf';
import { isMissingFenceMeans, newCibFaults } from '@holdfast/fencing';
import type { Methods, RpcFault } from '@holdfast/ipc';
import { type ApiAccess, applyCallerReplacement, visibleApiCib } from '../access/access.ts';
import { nodePowerChangeRefusal } from '../access/attribute-access.ts';
import { cibFaults } from './cib-diagnostics.ts';

/** Plain data, which can be sent to a worker thread. */
export type ChangeParts = {
  readonly access: ApiAccess;
  readonly root: XmlElement;
  readonly conf: Pick<CorosyncConf, 'quorum' | 'nodes'>;
  /** Whether the change is rolled back unless it is confirmed. */
  readonly isUnconfirmed?: boolean;
};

/** Returns the whole document with the client's replacement configuration applied. */
export function readApiReplacement(
  parts: ChangeParts,
  replacement: { readonly base: string; readonly sent: XmlElement },
): Result<CibWithRecords, RpcFault> {
  const replaced = replacedByCaller(parts, replacement);
  return replaced.ok ? verified(parts, replaced.value) : replaced;
}

/** A configuration before and after an edit. The unchanged parts may be omitted from both versions. */
export type EditedConfiguration = { readonly before: XmlElement; readonly after: XmlElement };

export function parseApiChange({
  before,
  after,
}: Pick<Methods['cib.change']['params'], 'before' | 'after'>): Result<
  EditedConfiguration,
  RpcFault
> {
  const from = parseConfiguration(before);
  if (!from.ok) return from;
  const to = parseConfiguration(after);
  return to.ok ? ok({ before: from.value, after: to.value }) : to;
}

/** Returns the change that a client requests, and the whole document that results from it. */
export function readApiChange(
  parts: ChangeParts,
  edited: EditedConfiguration,
): Result<CibWithRecords & { readonly change: CibChange }, RpcFault> {
  const changed = changedByCaller(parts, edited);
  const next = changed.ok ? verified(parts, changed.value) : changed;
  if (!next.ok) return next;
  const before = cibConfigurationElement(parts.root);
  const change = cibChangeBetween(before, cibConfigurationElement(next.value.cib));
  return ok({ ...next.value, change });
}

/** Returns the problems that the change would introduce. */
export function verifyApiChange(
  parts: ChangeParts,
  edited: EditedConfiguration,
): Result<readonly CibFault[], RpcFault> {
  const changed = changedByCaller(parts, edited);
  if (!changed.ok) return changed;
  return ok(newCibFaults(parts.root, changed.value.cib, (cib) => cibFaults(cib, parts.conf)));
}

function changedByCaller(
  parts: ChangeParts,
  { before, after }: EditedConfiguration,
): Result<CibWithRecords, RpcFault> {
  const { access, root } = parts;
  const seen = cibConfigurationElement(visibleApiCib(access, root));
  const changed = applyCibChange(seen, cibChangeBetween(before, after));
  if (!changed.ok) {
    const message = `${describeCibChangeConflict(changed.fault)}; read the configuration again and repeat the change`;
    return fail({ code: 'stale', message });
  }
  const base = formatCibVersion(readCibVersion(root));
  return replacedByCaller(parts, { base, sent: changed.value });
}

/** Returns the whole document with the replacement applied, if the caller is allowed to make this change. */
function replacedByCaller(
  { access, root, isUnconfirmed = false }: ChangeParts,
  by: { readonly base: string; readonly sent: XmlElement },
): Result<CibWithRecords, RpcFault> {
  const replaced = applyCallerReplacement(access, root, by);
  if (!replaced.ok) return replaced;
  const refusal =
    nodePowerChangeRefusal(access, root, replaced.value) ?? maskRefusal(root, replaced.value);
  if (refusal !== undefined) return fail(refusal);
  // A rollback would restore the earlier value of a record.
  return ok((isUnconfirmed ? keepCibDataRecords : guardCibDataRecords)(root, replaced.value));
}

function maskRefusal(before: XmlElement, after: XmlElement): RpcFault | undefined {
  const [masked] = newMaskedValues(before, after);
  if (masked === undefined) return undefined;
  const { id = '', name = 'the recipient' } = masked.attributes;
  const message = `${id}: ${name} contains the placeholder ${SECRET_MASK} that is shown instead of a hidden value; specify the real value`;
  return { code: 'invalid', message };
}

export function parseConfiguration(xml: string): Result<XmlElement, RpcFault> {
  const parsed = parseXml(xml);
  if (!parsed.ok)
    return fail({
      code: 'invalid',
      message: describeCibReadFault({ kind: 'not-xml', ...parsed.fault }),
    });
  const { value } = parsed;
  const sent = value.name === 'cib' ? firstChild(value, 'configuration') : value;
  if (sent?.name === 'configuration') return ok(sent);
  const message = `the root element is <${value.name}>, expected <cib> or <configuration>`;
  return fail({ code: 'invalid', message });
}

/** Rejects the document if it has new errors. Existing errors do not block an unrelated change. */
function verified(
  { root: current, conf }: ChangeParts,
  changed: CibWithRecords,
): Result<CibWithRecords, RpcFault> {
  const errorsIn = (cib: XmlElement): readonly CibFault[] =>
    cibFaults(cib, conf).filter(
      (fault) => fault.severity === 'error' && !isMissingFenceMeans(fault),
    );
  const details = newCibFaults(current, changed.cib, errorsIn).map(describeCibFault);
  const [message] = details;
  return message === undefined ? ok(changed) : fail({ code: 'invalid', message, details });
}
