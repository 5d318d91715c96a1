/**
 * Fences a node through shared disks. The agent writes a message to the node's slot and reports the node as off after
 * msgwait. By then the node has either read the message or, if it could not, been reset by its own watchdog.
 */
import { defineFenceAgent } from '@holdfast/agent';
import { sbdFenceActions } from './actions.ts';

const PARAMETERS = {
  devices: {
    type: 'string',
    required: true,
    shortdesc: 'One to three shared disks, separated by commas, as in SBD_DEVICE',
  },
  message: {
    type: 'string',
    values: ['reset', 'off', 'crashdump'],
    shortdesc:
      'Message to send regardless of the requested action; by default "reset" for reboot and "off" for off, after which the node must be powered on manually',
  },
} as const;

export const agent = defineFenceAgent({
  name: 'fence-sbd',
  version: '1.0.0',
  switchesMains: false,
  shortdesc: 'Fence agent for shared disks in SBD format',
  longdesc:
    "Writes a message to the node's slot on one to three shared disks and waits for msgwait. By then the node has acted on the message or has been reset by its own watchdog. Every node needs a watchdog and the same disks in /etc/holdfast/sbd. stonith-timeout must be more than 1.2 times msgwait. The plug is the node name.",
  parameters: PARAMETERS,
  actions: sbdFenceActions<typeof PARAMETERS>(({ devices, message }) => ({ devices, message })),
});

const EXTERNAL_PARAMETERS = {
  sbd_device: {
    type: 'string',
    shortdesc: 'Shared disks, separated by semicolons; default: SBD_DEVICE in /etc/holdfast/sbd',
  },
  crashdump: {
    type: 'boolean',
    default: false,
    shortdesc: 'Crash the node instead of resetting it',
  },
  timeout_bypass: {
    type: 'boolean',
    default: false,
    shortdesc: 'Ignored: a stonith-timeout that is too short for msgwait is always rejected',
  },
} as const;

/** The same agent with the name and parameters of the cluster-glue plugin. */
export const externalAgent = defineFenceAgent({
  name: 'external/sbd',
  version: '1.0.0',
  switchesMains: false,
  shortdesc: 'fence-sbd with the parameters of the cluster-glue plugin',
  longdesc:
    'Works like fence-sbd. If sbd_device is not set, it uses the disks that the executing node monitors.',
  parameters: EXTERNAL_PARAMETERS,
  actions: sbdFenceActions<typeof EXTERNAL_PARAMETERS>((given) => ({
    devices: given.sbd_device ?? '',
    message: given.crashdump ? 'crashdump' : undefined,
  })),
});
