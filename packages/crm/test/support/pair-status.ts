/** The status that the daemon on haone reports for a healthy two-node cluster. */
import type { ClusterStatus } from '@holdfast/ipc';

export const PAIR_STATUS: ClusterStatus = {
  cluster: 'ha',
  node: 'haone',
  nodeId: 1,
  version: '0.1.0',
  dc: 'haone',
  ring: {
    id: '1.8',
    state: 'operational',
    members: ['haone', 'hatwo'],
    addresses: ['10.0.1.1', '10.0.1.2'],
    links: [
      {
        link: 0,
        node: 'hatwo',
        state: 'up',
        rttMs: 0.214,
        downs: 1,
        address: '10.0.1.2',
        localAddress: '10.0.1.1',
        sinceMs: 0,
      },
    ],
  },
  quorum: {
    quorate: true,
    totalVotes: 2,
    expectedVotes: 2,
    needed: 1,
    flags: ['2Node'],
    waitingFor: [],
    strangers: [],
    device: null,
  },
  lost: [],
  quorumSinceMs: 0,
  disks: [],
  controller: 'idle',
  warnings: [],
  counters: {},
};
