/** Decides which action is sent to a fence agent. A harmful `pcmk_<action>_action` is ignored. */
import { configuredAction, isOffReplacedByRestart, RESTARTS } from './configured-actions.ts';
import type { FenceDevice } from './fencer-types.ts';
import { isSbdFenceDevice, proofKindOf } from './proof.ts';

const SWITCHES = /^(on|off|enable|disable|diag)$/i;
const QUERIES = /^(status|monitor|list|list-status|meta-?data|validate-all|manpage)$/i;

/** Returns the reason why the configured replacement of an action is ignored, or undefined if it is not. */
export function whyFenceActionIsIgnored(device: FenceDevice, action: string): string | undefined {
  const value = configuredAction(device, action);
  if (value === action) return undefined;
  switch (action) {
    case 'off':
      return whyOffIsIgnored(device, value);
    case 'on':
      return /^(off|disable|diag)$/i.test(value) || RESTARTS.test(value)
        ? 'it would take down a running node'
        : undefined;
    case 'reboot':
      return value === 'off' || (isSbdFenceDevice(device) && RESTARTS.test(value))
        ? undefined
        : 'a reboot is performed as off, status and on, which pcmk_off_action and pcmk_on_action replace';
    case 'metadata':
      return 'metadata is read once for all devices of an agent';
    default:
      return whyQueryIsIgnored(device, action, value);
  }
}

function whyOffIsIgnored(device: FenceDevice, value: string): string | undefined {
  const proof = proofKindOf(device);
  if (proof === 'condition') return undefined;
  if (QUERIES.test(value) || /^(on|enable)$/i.test(value)) return 'it would not fence the node';
  return proof === 'status' && /^diag$/i.test(value)
    ? 'it leaves the power on, which cannot confirm fencing without pcmk_trust_exit_code=true'
    : undefined;
}

function whyQueryIsIgnored(device: FenceDevice, action: string, value: string): string | undefined {
  if (SWITCHES.test(value) || RESTARTS.test(value)) return 'every query would switch the power';
  return action === 'status' && proofKindOf(device) === 'status' && QUERIES.test(value)
    ? 'it never reports "off"; an agent without a status action needs pcmk_trust_exit_code=true'
    : undefined;
}

/**
 * Returns the action to send to the agent. If "off" is replaced by a restart, the status would be "on" again before it
 * could confirm anything, so the restart is performed like any other reboot.
 */
export function fenceAgentAction(device: FenceDevice, action: string): string {
  if (action === 'off' && isOffReplacedByRestart(device) && proofKindOf(device) === 'status')
    return action;
  const isIgnored = whyFenceActionIsIgnored(device, action) !== undefined;
  return isIgnored ? action : configuredAction(device, action);
}

/** Returns false if the "on" action has been replaced by one that switches nothing. */
export function canSwitchOn(device: FenceDevice): boolean {
  return !QUERIES.test(fenceAgentAction(device, 'on'));
}

/** Returns true if the device's settings define their own "off" command or status, which may be wrong. */
export function hasCustomPowerCommands(device: FenceDevice): boolean {
  const { method, oid_control: control } = device.parameters;
  const isReplaced = ['off', 'status'].some(
    (action) => fenceAgentAction(device, action) !== action,
  );
  return isReplaced || control !== undefined || method === 'cycle';
}
