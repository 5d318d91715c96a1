/** Records rejected configuration changes. Each member's most recent rejection is replicated to all members. */
import { note, wallClockNow } from '@holdfast/base';
import { cibMessageMasker, formatCibVersion, readCibVersion, type XmlElement } from '@holdfast/cib';
import type { RefusalRecord, RpcFault } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { type ApiAccess, hasDenyRule } from '../access/access.ts';
import { publishMemberReport, readMemberReports } from '../../members/reports.ts';
import type { NodeDriver } from '../../node/driver.ts';

/** Reports are kept small, because they are resent with every membership change. */
const REASONS_MAX = 8;
const TEXT_LENGTH_MAX = 400;

export type RefusedChange = {
  readonly user: string;
  readonly words?: string | undefined;
  /** The rejected configuration. Its secrets must be masked, because a reason may quote them. */
  readonly sent?: XmlElement | undefined;
  readonly isOutcomeUnknown?: boolean | undefined;
};

/**
 * Records a rejected request. Conflicts with other writers are skipped: clients retry those, and report them if they
 * give up.
 */
export function recordRefusedRequest(
  world: NodeDriver,
  change: RefusedChange,
  { code, message, details = [], isOutcomeUnknown }: RpcFault,
): void {
  if (code !== 'stale')
    void recordRefusal(world, { ...change, isOutcomeUnknown }, code, [message, ...details]);
}

export async function recordRefusal(
  world: NodeDriver,
  { user, words = '', sent, isOutcomeUnknown }: RefusedChange,
  code: string,
  reasons: readonly string[],
): Promise<void> {
  const { root } = world.parts.node.controller.store;
  const maskers = [root, sent].flatMap((cib) => (cib === undefined ? [] : cibMessageMasker(cib)));
  const clean = (text: string): string => shorten(maskers.reduce((rest, mask) => mask(rest), text));
  const report = {
    atMs: wallClockNow(),
    user: shorten(user),
    words: clean(words),
    code,
    reasons: [...new Set(reasons)].slice(0, REASONS_MAX).map(clean),
    version: formatCibVersion(readCibVersion(root)),
    ...(isOutcomeUnknown === true && { isOutcomeUnknown }),
  };
  const what = report.words === '' ? '' : ` (${report.words})`;
  const text = `a change by ${report.user}${what} was rejected: ${report.reasons[0] ?? code}`;
  world.parts.log.write(note('warning', 'change-refused', text));
  await publishMemberReport(world, 'refusal', report);
}

function shorten(text: string): string {
  const line = text.replace(/\p{Cc}+/gu, ' ');
  return line.length <= TEXT_LENGTH_MAX ? line : `${line.slice(0, TEXT_LENGTH_MAX)}…`;
}

/**
 * Returns the rejected changes, newest first. Commands and reasons may mention any object, so both are hidden from
 * callers who are denied any part of the CIB.
 */
export function apiRefusals(machine: NodeMachine, access: ApiAccess): readonly RefusalRecord[] {
  const isHidden = hasDenyRule(access);
  return [...readMemberReports(machine, 'refusal')]
    .map(([node, report]) => ({ node, ...report, ...(isHidden && { words: '', reasons: [] }) }))
    .sort((a, b) => b.atMs - a.atMs);
}
