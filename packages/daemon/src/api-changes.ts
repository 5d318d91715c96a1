/** Configurations that clients send, over the one in force. What is wrong with them is refused by name. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  applyCibChange,
  type CibChange,
  cibChangeBetween,
  cibConfigurationElement,
  type CibDocument,
  type CibFault,
  describeCibChangeConflict,
  describeCibFault,
  describeCibReadFault,
  firstChild,
  formatCibVersion,
  parseXml,
  readCibVersion,
  readConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import { isMissingFenceMeans, newCibFaults } from '@holdfast/fencing';
import type { Methods, RpcFault } from '@holdfast/ipc';
import { type ApiAccess, applyCallerReplacement, visibleApiCib } from './api-access.ts';
import { nodePowerChangeRefusal } from './attribute-access.ts';
import { daemonTimeConflicts } from './time-conflicts.ts';
import { daemonCibFaults } from './cib-faults.ts';
import type { NodeDriver } from './node-driver.ts';

type ChangeParts = {
  readonly world: NodeDriver;
  readonly access: ApiAccess;
  readonly reading: Pick<CibDocument, 'root'>;
};

/** The whole document after a client has sent another configuration. */
export function readApiReplacement(
  { world, access, reading: { root } }: ChangeParts,
  { base, xml }: Pick<Methods['cib.replace']['params'], 'base' | 'xml'>,
): Result<XmlElement, RpcFault> {
  const sent = parseConfiguration(xml);
  if (!sent.ok) return sent;
  const replaced = replacedByCaller(access, root, { base, sent: sent.value });
  return replaced.ok ? verified(world, root, replaced.value) : replaced;
}

/** A configuration before and after somebody has worked on it, perhaps without what is the same in both. */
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

/** What a client wants to be changed, as it can be made on what is in force. */
export function readApiChange(
  parts: ChangeParts,
  edited: EditedConfiguration,
): Result<CibChange, RpcFault> {
  const { root } = parts.reading;
  const changed = changedByCaller(parts, edited);
  const next = changed.ok ? verified(parts.world, root, changed.value) : changed;
  if (!next.ok) return next;
  return ok(cibChangeBetween(cibConfigurationElement(root), cibConfigurationElement(next.value)));
}

/** What would be wrong after such a change, and is not already. */
export function verifyApiChange(
  parts: ChangeParts,
  edited: EditedConfiguration,
): Result<readonly CibFault[], RpcFault> {
  const changed = changedByCaller(parts, edited);
  if (!changed.ok) return changed;
  return ok(
    newCibFaults(parts.reading.root, changed.value, (cib) =>
      daemonCibFaults(cib, parts.world.parts.confFile.running),
    ),
  );
}

function changedByCaller(
  { access, reading: { root } }: ChangeParts,
  { before, after }: EditedConfiguration,
): Result<XmlElement, RpcFault> {
  const seen = cibConfigurationElement(visibleApiCib(access, root));
  const changed = applyCibChange(seen, cibChangeBetween(before, after));
  if (!changed.ok) {
    const message = `${describeCibChangeConflict(changed.fault)}; read the configuration again and repeat the change`;
    return fail({ code: 'stale', message });
  }
  const base = formatCibVersion(readCibVersion(root));
  return replacedByCaller(access, root, { base, sent: changed.value });
}

/** The whole document, if this caller may change it so. */
function replacedByCaller(
  access: ApiAccess,
  root: XmlElement,
  by: { readonly base: string; readonly sent: XmlElement },
): Result<XmlElement, RpcFault> {
  const replaced = applyCallerReplacement(access, root, by);
  if (!replaced.ok) return replaced;
  const refusal = nodePowerChangeRefusal(access, root, replaced.value);
  return refusal === undefined ? replaced : fail(refusal);
}

function parseConfiguration(xml: string): Result<XmlElement, RpcFault> {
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

/** What was wrong before does not stop a change that is not about it. */
function verified(
  world: NodeDriver,
  current: XmlElement,
  root: XmlElement,
): Result<XmlElement, RpcFault> {
  const errorsIn = (cib: XmlElement): readonly CibFault[] =>
    daemonCibFaults(cib, world.parts.confFile.running).filter(
      (fault) => fault.severity === 'error' && !isMissingFenceMeans(fault),
    );
  const details = newCibFaults(current, root, errorsIn).map(describeCibFault);
  const [message] = details;
  return message === undefined
    ? withoutClash(world, current, root)
    : fail({ code: 'invalid', message, details });
}

/** Times that do not go with the watchdogs are refused; old ones may stay until they are mended. */
function withoutClash(
  world: NodeDriver,
  current: XmlElement,
  root: XmlElement,
): Result<XmlElement, RpcFault> {
  const { guard, node, confFile } = world.parts;
  if (guard === undefined && node.controller.replica.watchdogs.size === 0) return ok(root);
  const clashesOf = (cib: XmlElement): readonly string[] =>
    daemonTimeConflicts(world.parts, readConfiguration(cib).configuration, confFile.running);
  const known = clashesOf(current);
  const [message, ...details] = clashesOf(root).filter((each) => !known.includes(each));
  return message === undefined ? ok(root) : fail({ code: 'invalid', message, details });
}
