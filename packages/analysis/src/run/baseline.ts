/** Explains why a simulated cluster does not start its resources. */
import { epochMs } from '@holdfast/base';
import { describeCibFault } from '@holdfast/cib';
import { isMissingFenceMeans, verifyFencing } from '@holdfast/fencing';
import { readNodeMachine } from '@holdfast/node';
import { scheduleAnswer, simulateWhatIf } from '@holdfast/scheduler';
import type { Simulation } from './simulation.ts';

/** Returns the reason, followed by the scheduler's explanation for the first service if there is one. */
export function explainIdleCluster({ design, world }: Simulation): string {
  const problem =
    'the simulated cluster starts none of its resources, so no failure can be analyzed';
  const missing = verifyFencing(design.configuration).find(isMissingFenceMeans);
  if (missing !== undefined) return `${problem}: ${describeCibFault(missing)}`;
  const [host] = world.hosts;
  if (host?.daemon === undefined) return problem;
  const { cib, quorum } = readNodeMachine(host.daemon.node);
  if (!quorum.quorate)
    return `${problem}: it has ${quorum.totalVotes} votes, but quorum requires ${quorum.needed}`;
  const result = simulateWhatIf({
    cib,
    now: epochMs(host.wallMs()),
    injections: [],
    failing: [],
    explain: true,
  });
  const ledger = result.ok ? result.value.ledger : undefined;
  const answer = ledger && scheduleAnswer(ledger, design.services[0]?.id ?? '', true);
  return answer === undefined ? problem : `${problem}\n${answer.trimEnd()}`;
}
