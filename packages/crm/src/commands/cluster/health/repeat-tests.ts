/** Repeats the tests of the units and the preflight tests, so that the health check reads no earlier result. */
import { newFinding } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../../../core/shell.ts';
import type { NodeHealthFacts } from './facts.ts';

type Repeated = {
  /** The members whose results are newer than the start of this command. */
  readonly examined: readonly string[];
  /** One for each other member. */
  readonly findings: readonly Finding[];
};

/**
 * The health check of another node tests all of its members, so the tests run again only if it has missed one of this
 * node's. No older result is reused: a firewall, a free port or an agent's answer can change without a trace.
 */
export async function repeatTests(
  shell: CrmShell,
  others: readonly NodeHealthFacts[],
): Promise<Repeated> {
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  // The status, which is read next, reports this error.
  if (!status.ok) return { examined: [], findings: [] };
  const { members } = status.value.ring;
  if (others.some(({ examined }) => members.every((name) => examined?.includes(name) === true)))
    return { examined: members, findings: [] };
  await callDaemonFromShell(shell, 'agent.units', {});
  const result = await callDaemonFromShell(shell, 'resource.preflight', {});
  // A read-only user gets the results of the periodic tests.
  if (!result.ok && result.fault.code === 'forbidden') return { examined: [], findings: [] };
  const missed = result.ok
    ? result.value.unanswered.filter(({ node }) => members.includes(node))
    : members.map((node) => ({ node, reason: result.fault.message }));
  return {
    examined: members.filter((name) => missed.every(({ node }) => node !== name)),
    findings: missed.map(({ node, reason }) =>
      newFinding('preflight', `the preflight tests could not be repeated: ${reason}`, { node }),
    ),
  };
}
