/** Checks the parameters of one fence device for invalid or probably unintended values. */
import { didYouMean, fenceAgentFacts, nodeName, parseDuration } from '@holdfast/base';
import { type CibFault, parseDurationLeniently, optionValueFault } from '@holdfast/cib';
import { fenceAgentAction, whyFenceActionIsIgnored } from '../actions.ts';
import type { ConfiguredFenceDevice } from '../configuration.ts';
import { RESTARTS } from '../configured-actions.ts';
import { delayEntries, readDelayEntry, UNREADABLE_DELAY_MS } from '../delays.ts';
import { fenceDeviceTimeoutMs } from '../device.ts';
import { DISCHARGE_TIME, outletTimesOf } from '../discharge.ts';
import { deviceKindOf, isSentPerPlug, plugsOf, splitPlugs } from '../hardware.ts';
import { splitHostEntries } from '../host-entries.ts';
import { parseHostList, hasCommaJoinedHosts } from '../hosts.ts';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';
import { FENCING_PARAMETERS, findFencingParameter } from '../parameters.ts';
import { isSbdFenceDevice } from '../proof.ts';
import { PARTIAL_LEVEL } from './supplies.ts';

type Fault = Pick<CibFault, 'severity' | 'what' | 'code'>;

function error(what: string): Fault {
  return { severity: 'error', what };
}

function warning(what: string): Fault {
  return { severity: 'warning', what };
}

export function checkFenceDeviceParameters(
  { device }: Pick<ConfiguredFenceDevice, 'device'>,
  config: Pick<FencingConfig, 'timeoutMs'>,
): readonly CibFault[] {
  return Object.entries(device.parameters).flatMap(([attribute, value]) =>
    [
      ...faultsIn(device, attribute, value),
      ...misfits(device, attribute, config),
      ...plugListFaults(device, attribute),
      ...smartPlugFaults(device, attribute),
    ].map((fault): CibFault => ({ ...fault, element: device.id, attribute, value })),
  );
}

/** Returns the problems with the syntax and the contents of one value. */
function faultsIn(device: FenceDevice, name: string, value: string): readonly Fault[] {
  if (name === DISCHARGE_TIME) return dischargeFaults(device, value);
  const parameter = findFencingParameter(name);
  if (parameter === undefined) return name.startsWith('pcmk_') ? [unknown(name)] : [];
  const { type } = parameter;
  if (type === 'delay') return delayFaults(value);
  if (type === 'plugs') return plugFaults(value);
  if (type === 'names') return nameFaults(value);
  const found = optionValueFault({ type, oldWords: new Map() }, value);
  return found === undefined ? [] : [found];
}

function unknown(name: string): Fault {
  const hint = didYouMean(
    name,
    FENCING_PARAMETERS.map((each) => each.name),
  );
  return warning(`unknown fencing parameter${hint}`);
}

/**
 * Checks a delay. If it is invalid, the device uses a fallback delay until it is corrected, because with no delay at
 * all the two nodes would fence each other.
 */
function delayFaults(value: string): readonly Fault[] {
  const seconds = UNREADABLE_DELAY_MS / 1000;
  return delayEntries(value).flatMap((entry): readonly Fault[] => {
    const of = entry.name === undefined ? '' : ` for ${entry.name}`;
    if (entry.isNested || entry.value.includes(','))
      return [
        error(
          `separate entries with ";", as in haone:15s;hatwo:0; until this is fixed, the device will wait ${seconds}s`,
        ),
      ];
    const found = optionValueFault({ type: 'duration', oldWords: new Map() }, entry.value);
    if (found === undefined) return [];
    const now =
      readDelayEntry(entry) === undefined
        ? `; until this is fixed, the device will wait ${seconds}s`
        : '';
    return [{ ...found, what: `${found.what}${of}${now}` }];
  });
}

function plugFaults(value: string): readonly Fault[] {
  const entries = splitHostEntries(value);
  const together = entries.filter(hasCommaJoinedHosts).map(({ name = '', value: plug }) => {
    const pairs = entries.length === 1 ? 'only one pair' : `only ${entries.length} pairs`;
    return warning(
      `the map contains ${pairs}: the plug of ${name} is read as "${plug}", so ${name} cannot be fenced; separate pairs with ";"`,
    );
  });
  const bare = entries
    .filter(({ name, value: plug }) => name === undefined || name === '' || plug === '')
    .map(({ name, value: plug }) =>
      error(`expected a plug for each node, as in haone:1;hatwo:2, not "${name ?? plug}" alone`),
    );
  return [...together, ...bare];
}

function nameFaults(value: string): readonly Fault[] {
  const found = /[^\s,;:=]+[:=][^\s,;]*/.exec(value);
  return found === null || parseHostList(value).length === 0
    ? []
    : [
        warning(
          `this parameter takes only node names, but "${found[0]}" includes a plug; specify plugs in pcmk_host_map`,
        ),
      ];
}

/** Returns the conflicts between a parameter and the device's other parameters. */
function misfits(
  device: FenceDevice,
  name: string,
  config: Pick<FencingConfig, 'timeoutMs'>,
): readonly Fault[] {
  const { parameters } = device;
  const value = parameters[name] ?? '';
  const check = parameters['pcmk_host_check']?.trim().toLowerCase();
  switch (name) {
    case 'pcmk_host_list':
      return check === undefined || check === 'static-list'
        ? []
        : [warning(`this is ignored with pcmk_host_check=${check}; remove one of the two`)];
    case 'pcmk_host_check':
      return check === 'static-list' && !hasHosts(device)
        ? [error('without pcmk_host_list or pcmk_host_map, the device cannot fence any node')]
        : [];
    case 'pcmk_delay_max':
      return isBelowBase(parameters['pcmk_delay_base'], value)
        ? [
            warning(
              'this value is less than pcmk_delay_base, so the delay will be capped at this value',
            ),
          ]
        : [];
    case 'action':
      return [
        warning('this is ignored because the cluster chooses the action; use stonith-action'),
      ];
    case 'method':
      return isSbdFenceDevice(device) && value === 'onoff'
        ? [warning('with onoff, a reboot leaves the node off permanently; use cycle')]
        : [];
    case 'power_wait':
    case 'power_timeout':
      return tooLong(device, name, config);
    default:
      return actionFaults(device, name);
  }
}

function plugListFaults(device: FenceDevice, name: string): readonly Fault[] {
  const { agent, parameters } = device;
  const action = fenceAgentAction(device, 'off');
  const isPlugin = agent.startsWith('fence-');
  const isSentWhole = !isPlugin && isSentPerPlug(device, 'off') && !isSentPerPlug(device, action);
  const hasList = splitHostEntries(parameters[name] ?? '').some(
    (entry) => splitPlugs(device, entry.value).length > 1 && !hasCommaJoinedHosts(entry),
  );
  if (!isSentWhole || !hasList || !['pcmk_host_map', 'plug', 'port'].includes(name)) return [];
  const what = `${agent} receives the action ${action} with the whole list of plugs, and some agents switch only the first, so that the node keeps running; remove pcmk_off_action`;
  return [{ ...warning(what), code: PARTIAL_LEVEL }];
}

/** The monitor of a smart plug does not know the targets, so it succeeds even if no relay is assigned to them. */
function smartPlugFaults(device: FenceDevice, name: string): readonly Fault[] {
  if (fenceAgentFacts(device.agent).variant !== 'smartplug') return [];
  const value = device.parameters[name] ?? '';
  const mapped =
    name === 'pcmk_host_map' ? splitHostEntries(value).flatMap((entry) => entry.name ?? []) : [];
  return (name === 'pcmk_host_list' ? parseHostList(value) : mapped)
    .filter((node) => node !== '')
    .filter((node) => plugsOf(device, nodeName(node)).some((plug) => !/^[1-9]\d*$/.test(plug)))
    .map((node) => error(`${node} needs a relay number from 1, as in pcmk_host_map=${node}:1`));
}

/** A longer time is probably a number of milliseconds without its unit. */
const PLAUSIBLE_DISCHARGE_MS_MAX = 60_000;

function dischargeFaults(device: FenceDevice, value: string): readonly Fault[] {
  const { dischargeMs } = outletTimesOf(device);
  const used = `${dischargeMs / 1000}s`;
  const given = parseDuration(value);
  if (!given.ok)
    return [error(`expected a duration such as 3s; until this is fixed, ${used} is used`)];
  if (dischargeMs >= PLAUSIBLE_DISCHARGE_MS_MAX)
    return [warning(`every failover will wait ${used}; check the unit, as in 3s`)];
  if (dischargeMs === 0 && deviceKindOf(device) === 'pdu')
    return [
      warning(
        'a physical machine can outlast such a reboot, even after a successful drill, and resources can run twice; use at least 1s',
      ),
    ];
  if (dischargeMs === given.value) return [];
  return dischargeMs === 0
    ? [warning(`this is ignored because ${device.agent} does not switch power; remove it`)]
    : [warning(`a drill cannot verify so short a time, so ${used} is used; set it to ${used}`)];
}

function actionFaults(device: FenceDevice, name: string): readonly Fault[] {
  const action = /^pcmk_(\w+)_action$/.exec(name)?.[1];
  if (action === undefined || findFencingParameter(name) === undefined) return [];
  const isCycled = action === 'off' && RESTARTS.test(fenceAgentAction(device, action));
  if (isCycled && deviceKindOf(device) === 'pdu')
    return [
      warning(`the PDU then chooses the off time, which a power supply may bridge; remove ${name}`),
    ];
  const why = whyFenceActionIsIgnored(device, action);
  return why === undefined ? [] : [warning(`this is ignored because ${why}; remove ${name}`)];
}

function hasHosts({ parameters }: FenceDevice): boolean {
  return `${parameters['pcmk_host_list'] ?? ''}${parameters['pcmk_host_map'] ?? ''}`.trim() !== '';
}

function isBelowBase(base: string | undefined, most: string): boolean {
  const mostMs = parseDurationLeniently(most) ?? 0;
  return (
    mostMs > 0 && delayEntries(base ?? '0').some((entry) => (readDelayEntry(entry) ?? 0) > mostMs)
  );
}

/**
 * Warns if the agent would be killed before its own wait or timeout elapses, in which case its "off" could never
 * succeed.
 */
function tooLong(
  device: FenceDevice,
  name: string,
  config: Pick<FencingConfig, 'timeoutMs'>,
): readonly Fault[] {
  const ownMs = parseDurationLeniently(device.parameters[name]) ?? 0;
  const limitMs = fenceDeviceTimeoutMs(device, 'off', config);
  return ownMs < limitMs
    ? []
    : [
        warning(
          `the agent will be killed after ${limitMs / 1000}s, before this time has elapsed; increase pcmk_off_timeout`,
        ),
      ];
}
