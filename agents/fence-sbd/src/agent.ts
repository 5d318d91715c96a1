/**
 * Fences a node through shared disks: it writes a word into the node's slot, and says "off" when msgwait
 * is over. By then the node has read the word, or its own watchdog has ended it because it could not.
 */
import { defineFenceAgent } from '@holdfast/agent';
import { sbdFenceActions } from './actions.ts';

const PARAMETERS = {
  devices: {
    type: 'string',
    required: true,
    shortdesc: 'The shared disks, one to three, separated by commas, as in SBD_DEVICE',
  },
  message: {
    type: 'string',
    values: ['reset', 'off', 'crashdump'],
    shortdesc:
      'What a node is told to do, whatever is asked for; without it "reset" for a reboot and "off" for an off, after which somebody must switch it on again',
  },
} as const;

export const agent = defineFenceAgent({
  name: 'fence-sbd',
  version: '1.0.0',
  shortdesc: 'Fences a node through a shared disk, in the format of SBD',
  longdesc:
    'Writes a message into the slot that the node has on one to three shared disks, and waits msgwait, after which the node has obeyed or was reset by its own watchdog. Every node needs a watchdog and the same disks in /etc/holdfast/sbd. stonith-timeout must be more than 1.2 times msgwait. The plug is the name of the node.',
  parameters: PARAMETERS,
  actions: sbdFenceActions<typeof PARAMETERS>(({ devices, message }) => ({ devices, message })),
});

const EXTERNAL_PARAMETERS = {
  sbd_device: {
    type: 'string',
    shortdesc:
      'The shared disks, separated by semicolons; default: SBD_DEVICE of /etc/holdfast/sbd',
  },
  crashdump: {
    type: 'boolean',
    default: false,
    shortdesc: 'Crash the node instead of resetting it',
  },
  timeout_bypass: {
    type: 'boolean',
    default: false,
    shortdesc: 'Has no effect: a stonith-timeout that is too short for msgwait is always refused',
  },
} as const;

/** The same agent under the name and with the parameters of the cluster-glue plugin. */
export const externalAgent = defineFenceAgent({
  name: 'external/sbd',
  version: '1.0.0',
  shortdesc: 'fence-sbd with the parameters of the cluster-glue plugin',
  longdesc:
    'Works as fence-sbd does. Without sbd_device it uses the disks that the executing node watches.',
  parameters: EXTERNAL_PARAMETERS,
  actions: sbdFenceActions<typeof EXTERNAL_PARAMETERS>((given) => ({
    devices: given.sbd_device ?? '',
    message: given.crashdump ? 'crashdump' : undefined,
  })),
});
