/** Tests the recovery of virtual machines that may be active on two nodes (B10.7.7 and B10.7.8). */
import { meta, primitive, proveAll, RUNS, STOPPED } from './support/cluster.js';

proveAll([
  {
    why: 'a guest that is active on two nodes counts as fenced only after both stops',
    shape: {
      resources: `${primitive('vm', meta('vm', { 'remote-node': 'g1' }))}${primitive('web')}`,
      nodes: {
        haone: {
          is: 'online',
          has: { vm: ['start 0', 'monitor/10000 1'], 'g1 remote pacemaker': RUNS, web: STOPPED },
        },
        hatwo: { is: 'online', has: { vm: RUNS, 'g1 remote pacemaker': STOPPED, web: STOPPED } },
        g1: { is: 'remote', has: { web: RUNS } },
      },
    },
    decided: [
      'stop g1 on haone',
      'stop vm on haone after stop g1 on haone',
      'stop vm on hatwo after stop g1 on haone',
      'cancel monitor/10000 of vm on haone after stop vm on haone, stop vm on hatwo',
      'stonith of  on g1 is implied after stop vm on haone, stop vm on hatwo',
      'start vm on haone after stonith of  on g1 is implied, stop vm on haone, stop vm on hatwo',
      'stop of web on g1 is implied after stonith of  on g1 is implied',
      'start g1 on haone after start vm on haone, stonith of  on g1 is implied, stop g1 on haone',
      'start web on g1 after start g1 on haone, start vm on haone, stonith of  on g1 is implied, stop of web on g1 is implied',
      'monitor g1 on haone after start g1 on haone',
    ],
  },
  {
    why: 'a clone instance whose migration failed is stopped on the source and on the target',
    shape: {
      resources: `<clone id="vms">${meta('vms', { 'clone-max': '1' })}${primitive('vm', meta('vm', { 'allow-migrate': 'true' }))}</clone>`,
      nodes: {
        haone: { is: 'online', has: { vm: ['probe 7', 'start 0', 'migrate_to:haone:hatwo 1'] } },
        hatwo: { is: 'online', has: { vm: STOPPED } },
      },
    },
    decided: [
      'stop vm on haone',
      'stop vm on hatwo',
      'start vm on hatwo after stop vm on haone, stop vm on hatwo',
    ],
  },
]);
