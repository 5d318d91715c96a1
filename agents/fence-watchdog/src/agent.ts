/**
 * Marks nodes that are fenced by their own watchdog. There is no device to control. The cluster recognizes this agent
 * by name and waits for stonith-watchdog-timeout instead.
 */
import { defineFenceAgent } from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';

const MUTE =
  'a watchdog cannot be controlled or queried: the cluster itself waits for stonith-watchdog-timeout';

export const agent = defineFenceAgent({
  name: 'fence-watchdog',
  version: '1.0.0',
  switchesMains: false,
  shortdesc: 'Marks nodes that are fenced by their own watchdog',
  longdesc:
    "Represents the node's own watchdog in a fencing level. The watchdog resets a node that has lost quorum, so the node counts as off after stonith-watchdog-timeout, provided that it had reported an armed watchdog. A two-node cluster needs an arbitrator for this. pcmk_host_list selects the nodes.",
  parameters: {},
  actions: {
    set: () => Promise.resolve(fail(MUTE)),
    status: () => Promise.resolve(fail(MUTE)),
    monitor: () => Promise.resolve(ok(undefined)),
  },
});
