/** Chooses the simulated counterpart of a fence device. */
import { fenceAgentFacts } from '@holdfast/base';
import type { FenceDevice } from '@holdfast/fencing';

export type AgentParameters = Readonly<Record<string, string>>;

export type DeviceModel = {
  /** The stem of the device's name, as in `pdu1`. */
  readonly stem: string;
  readonly description: string;
  /** The agent that operates the device, and its parameters other than the address. */
  readonly agent: string;
  readonly parameters: AgentParameters;
  /** Returns the parameters that direct the agent to the device. The default is `ip` and `ipport`. */
  readonly access?: (address: string, port: number) => AgentParameters;
  /** Returns the agent's name for an outlet. The default is its number. */
  readonly plug?: (outlet: number) => string;
  /** The device's kind and options in the lab's scenario. */
  readonly lab: Readonly<Record<string, unknown>>;
  /** The outlets switch power supplies, power buttons, the button of one machine, cluster links or nothing. */
  readonly wiring: 'supplies' | 'buttons' | 'machine' | 'links' | 'nothing';
};

export const LOGIN = { username: 'admin', password: 'secret' };
const SNMP = { agent: 'fence-pdu', parameters: {}, lab: { kind: 'snmp' } };
const FABRIC = { ...SNMP, parameters: { pcmk_switches_power: 'false' } };
const BMC = { stem: 'bmc', wiring: 'machine' } as const;

export const MODELS = {
  pdu: { ...SNMP, stem: 'pdu', description: 'SNMP PDU', wiring: 'supplies' },
  console: {
    stem: 'pdu',
    description: 'PDU with a console',
    agent: 'fence-console',
    parameters: { username: 'apc', password: 'apc' },
    lab: { kind: 'console' },
    wiring: 'supplies',
  },
  smartplug: {
    stem: 'plug',
    description: 'smart plug',
    agent: 'fence-smartplug',
    parameters: LOGIN,
    lab: { kind: 'smartplug' },
    wiring: 'supplies',
  },
  ipmi: {
    ...BMC,
    description: 'IPMI BMC',
    agent: 'fence-ipmi',
    parameters: LOGIN,
    lab: { kind: 'bmc' },
  },
  redfish: {
    ...BMC,
    description: 'Redfish BMC',
    agent: 'fence-redfish',
    parameters: { ...LOGIN, ssl_insecure: 'true' },
    lab: { kind: 'redfish' },
  },
  controller: {
    ...SNMP,
    agent: 'fence_virt_simulated',
    stem: 'controller',
    description: 'power controller',
    wiring: 'buttons',
  },
  network: {
    ...FABRIC,
    agent: 'fence_ifmib_simulated',
    stem: 'switch',
    description: 'network switch',
    wiring: 'links',
  },
  storage: {
    ...FABRIC,
    agent: 'fence_scsi_simulated',
    stem: 'storage',
    description: 'storage fabric',
    wiring: 'nothing',
  },
} as const satisfies Record<string, DeviceModel>;

/** These agents are `fence-pdu` under other names, because the cluster derives a device's kind from the name. */
export const PDU_AGENT_ALIASES = [
  MODELS.controller.agent,
  MODELS.network.agent,
  MODELS.storage.agent,
];

/** The replacements that need no device in the lab. */
export const DEVICELESS = {
  sbd: { agent: 'fence-sbd', description: 'files as shared disks, and simulated watchdogs' },
  watchdog: { agent: 'fence-watchdog', description: 'simulated watchdogs' },
  condition: { agent: 'fence-heuristics-ping', description: 'a ping over the simulated uplink' },
  kdump: {
    agent: 'fence_kdump',
    description: 'an agent that always fails, because no crash kernel runs',
  },
  manual: { agent: 'fence-manual', description: 'manual fencing' },
} as const;

/** The variants and protocols that have a model of their own. */
const SPECIAL: Readonly<Record<string, DeviceModel | 'kdump'>> = {
  smartplug: MODELS.smartplug,
  redfish: MODELS.redfish,
  console: MODELS.console,
  ethernet: MODELS.network,
  kdump: 'kdump',
};

const BY_KIND = {
  pdu: MODELS.pdu,
  bmc: MODELS.ipmi,
  fabric: MODELS.storage,
  controller: MODELS.controller,
  login: MODELS.controller,
  unknown: MODELS.controller,
  passive: 'manual',
  condition: 'condition',
  sbd: 'sbd',
  watchdog: 'watchdog',
} as const;

export function modelOf(device: FenceDevice): DeviceModel | keyof typeof DEVICELESS {
  const { kind, variant, protocol } = fenceAgentFacts(device.agent);
  return SPECIAL[variant ?? protocol ?? kind] ?? BY_KIND[kind];
}
