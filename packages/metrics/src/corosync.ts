/** The series that ha_cluster_exporter derives from Corosync's tools. */
import type { CrmStatus } from '@holdfast/crm-status';
import { gauge, type Metric, type Sample } from './exposition.ts';

const PREFIX = 'ha_cluster_corosync_';

export function corosyncMetrics({ cluster }: Pick<CrmStatus, 'cluster'>): readonly Metric[] {
  const { quorum, ring, nodeId } = cluster;
  const links = [...new Map(ring.links.map((each) => [each.link, each])).values()];
  const isDown = (link: number): boolean =>
    ring.links.some((each) => each.link === link && each.state !== 'up');
  const rings = links.map(({ link, localAddress }): Sample => {
    const labels = { ring_id: ring.id, node_id: nodeId, number: link, address: localAddress };
    return [labels, !isDown(link)];
  });
  const votes = {
    expected_votes: quorum.expectedVotes,
    highest_expected: quorum.expectedVotes,
    total_votes: quorum.totalVotes,
    quorum: quorum.needed,
  };
  return [
    gauge(`${PREFIX}quorate`, 'Whether this partition has quorum.', quorum.quorate),
    gauge(`${PREFIX}rings`, 'Whether a link reaches every other node.', rings),
    gauge(
      `${PREFIX}ring_errors`,
      'The number of links that do not reach every other node.',
      links.filter(({ link }) => isDown(link)).length,
    ),
    gauge(
      `${PREFIX}quorum_votes`,
      'The vote counts of this partition.',
      Object.entries(votes).map(([type, count]) => [{ type }, count]),
    ),
  ];
}
