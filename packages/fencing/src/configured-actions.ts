/** Reads `pcmk_<action>_action`, which replaces an action of a fence agent. */
import type { FenceAction, FenceDevice } from './fencer-types.ts';

/** Matches the names of the actions that end with the power on again. */
export const RESTARTS = /reboot|cycle|reset|restart/i;

export function configuredAction({ parameters }: FenceDevice, action: string): string {
  const value = parameters[`pcmk_${action}_action`]?.trim() ?? '';
  return value === '' ? action : value;
}

/** Returns true if `pcmk_off_action` asks for a restart of the target. */
export function isOffReplacedByRestart(device: FenceDevice): boolean {
  return RESTARTS.test(configuredAction(device, 'off'));
}

/** Returns the action that a device performs for a request, which may exchange "off" and "reboot". */
export function effectiveFenceAction(device: FenceDevice, wanted: FenceAction): FenceAction {
  if (wanted === 'reboot' && configuredAction(device, 'reboot') === 'off') return 'off';
  return wanted === 'off' && isOffReplacedByRestart(device) ? 'reboot' : wanted;
}
