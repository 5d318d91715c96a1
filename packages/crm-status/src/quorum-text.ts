/** Formats the vote count in the layout of `corosync-quorumtool`. */
import type { ClusterStatus } from '@holdfast/ipc';

export function quorumLines({ quorum, resumeWait }: ClusterStatus): readonly string[] {
  const { device } = quorum;
  return [
    `Quorate:          ${quorum.quorate ? 'Yes' : 'No'}`,
    `Expected votes:   ${quorum.expectedVotes}`,
    `Total votes:      ${quorum.totalVotes}`,
    `Quorum:           ${quorum.needed}${quorum.quorate ? '' : ' Activity blocked'}`,
    `Flags:            ${quorum.flags.join(' ')}`,
    ...(device === null
      ? []
      : [`Quorum device:    ${device.votes} votes, ${device.counted ? 'counted' : 'not counted'}`]),
    ...(quorum.waitingFor.length === 0 ? [] : [`Waiting for:      ${quorum.waitingFor.join(' ')}`]),
    ...(resumeWait === undefined ? [] : [`Resuming:         ${resumeWait}`]),
    ...quorum.strangers.map(
      ({ node, sections }) => `Differs:          ${node} (${sections.join(', ')})`,
    ),
  ];
}
