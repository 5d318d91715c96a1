/** Strict parser for corosync.conf. It reports all errors and warnings at once, each with its line number. */
import { fail, ok, type Result } from '@holdfast/base';
import { adviseAddresses } from './check/address-advice.ts';
import { findConfMistakes } from './check/advice.ts';
import { type CheckedSection, checkCorosyncConfFile, mergedSections } from './check/check.ts';
import { checkDeviceTimes } from './check/device-checks.ts';
import { adviseVoteBalance } from './check/vote-balance.ts';
import { deriveQuorumConf } from './effective-quorum.ts';
import { asWarning, type ConfFault, newConfFindings } from './fault.ts';
import type { CorosyncConf } from './model.ts';
import { readNodelist } from './sections/nodelist.ts';
import { readDefaultVotes, readQuorumSection } from './sections/quorum.ts';
import { parseSyntax } from './syntax.ts';
import { isWithoutKnet, readTotemSection } from './sections/totem.ts';

/**
 * Returns the configuration, or all errors in file order. `file` is used only in messages.
 *
 * Corosync's parser accepts some mistakes that are then ignored or cause Corosync to exit later: a misspelled key, the
 * same address for two nodes, `two_node` together with a quorum device, and so on. This parser accepts them too, but
 * lists them in `refusals`. It thus accepts the same files as Corosync, but the daemon never starts with a typo that
 * would silently change its policy.
 */
export function parseCorosyncConf(
  text: string,
  file: string,
): Result<CorosyncConf, readonly ConfFault[]> {
  const found = newConfFindings(file);
  const { root, lastLine, balanced } = parseSyntax(text, found);
  // With unbalanced braces the nesting is unknown, so further messages would be misleading.
  if (!balanced) return fail(inOrder(found.faults));
  const readable = found.faults.length === 0;
  const checked = checkCorosyncConfFile(root, found);
  // Skip the checks for missing keys, because an unparsable line may contain them.
  if (!readable) return fail(inOrder([...found.faults, ...found.refusals]));
  const clearHighBit =
    mergedSections(checked, 'totem')?.texts.get('clear_node_high_bit')?.value === 'yes';
  const isKnet = !isWithoutKnet(checked);
  const votes = readDefaultVotes(checked);
  const nodes = readNodelist(checked, { isKnet, clearHighBit, votes, lastLine }, found);
  const links = Math.max(1, ...nodes.map(({ addresses }) => addresses.length));
  const totem = readTotemSection(checked, { nodes: nodes.length, links }, lastLine, found);
  const ids = nodes.map(({ id }) => id);
  const quorum = readQuorumSection(checked, ids, lastLine, found);
  if (found.faults.length > 0) return fail(inOrder([...found.faults, ...found.refusals]));
  findConfMistakes(checked, { totem, nodes, quorum }, found);
  adviseAddresses(nodes, found);

  const settled = newConfFindings(file);
  const rules = deriveQuorumConf(nodes, quorum, settled);
  if (settled.faults.length === 0) adviseVoteBalance(nodes, quorum, rules, found);
  checkDeviceTimes(quorum, totem.effectiveTokenMs, settled);
  const refusals = inOrder([...found.refusals, ...settled.faults]);
  const warnings = inOrder([...found.warnings, ...settled.warnings, ...refusals.map(asWarning)]);
  return ok({
    file,
    totem,
    nodes,
    quorum,
    logging: readLogging(checked),
    written: new Set(writtenKeys(checked, '')),
    warnings,
    refusals,
  });
}

function writtenKeys(block: CheckedSection, path: string): string[] {
  const own = [...block.integers.keys(), ...block.texts.keys()].map((key) => path + key);
  const below = block.blocks.flatMap((child) => {
    const link = child.integers.get('linknumber')?.value ?? 0;
    const name = child.name === 'interface' ? `interface.${link}` : child.name;
    return writtenKeys(child, `${path}${name}.`);
  });
  return [...own, ...below];
}

function readLogging(root: CheckedSection): Record<string, string> {
  const texts = mergedSections(root, 'logging')?.texts ?? new Map<string, never>();
  return Object.fromEntries([...texts].map(([key, { value }]) => [key, value]));
}

function inOrder(faults: readonly ConfFault[]): ConfFault[] {
  return [...faults].sort((a, b) => a.line - b.line);
}
