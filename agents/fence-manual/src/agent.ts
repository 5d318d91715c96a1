/**
 * Manual fencing for clusters without power switches. The agent neither switches power nor confirms anything. A lost
 * node is assumed to be running until an administrator runs `crm fence confirm NODE`.
 */
import { type DeviceAnswer, defineFenceAgent } from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';

function unproven(node: string): Promise<DeviceAnswer<never>> {
  return Promise.resolve(
    fail(
      `no device can confirm that ${node} is off; check the node, power it off, then run: crm fence confirm ${node}`,
    ),
  );
}

export const agent = defineFenceAgent({
  name: 'fence-manual',
  version: '1.0.0',
  switchesMains: false,
  shortdesc: 'Manual fencing: an administrator confirms that a node is off',
  longdesc:
    'For clusters without power switches. When a node is lost, the other nodes keep running their own resources. They do not recover the resources of the lost node until an administrator has verified that it is off and has run crm fence confirm NODE.',
  parameters: {},
  actions: {
    set: (_context, plug) => unproven(plug),
    status: (_context, plug) => unproven(plug),
    monitor: () => Promise.resolve<DeviceAnswer<void>>(ok(undefined)),
  },
});
