/** The fencing methods that setup offers, and the fence device that each one configures. */
import { splitWatchdogDisks } from '@holdfast/watchdog';
import { bmcCertificateParameters, bmcCertificateQuestion } from './bmc-certificate.ts';
import {
  answersFromHypervisorDevice,
  type Hypervisor,
  hypervisorParameters,
  hypervisorQuestions,
  LIBVIRT,
  PROXMOX,
  VMWARE,
} from './hypervisors.ts';
import { answersFromPdu, pduParameters, pduQuestions, SECOND_PDU_SUFFIX } from './pdu.ts';
import { faultOfHost, type SetupAnswers, type SetupQuestion } from './question.ts';
import { smartPlugParameters, smartPlugQuestions } from './smart-plug.ts';

/** A fence device, as passed to `crm configure primitive ID stonith:AGENT params …`. */
export type FenceDeviceSetup = {
  readonly id: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
};

export type FenceKind = {
  readonly help: string;
  /** Returns the setup questions for a node. `known` holds the answers derived from the previous node's device. */
  readonly questions: (
    node: string,
    known: SetupAnswers,
    answers?: SetupAnswers,
  ) => readonly SetupQuestion[];
  /** Returns the devices that must all succeed to fence the node. */
  readonly devices: (node: string, answers: SetupAnswers) => readonly FenceDeviceSetup[];
  /** Whether one device serves all nodes. If so, the first node creates it. */
  readonly isShared: boolean;
  /** The cluster options that this method requires. */
  readonly properties: Readonly<Record<string, string>>;
  /** Whether this method requires a watchdog on the host. */
  readonly needsWatchdog: boolean;
  /**
   * The delay before the first node is fenced. It is longer than this kind of device takes to act, so that a broken
   * cluster link causes only one node to be fenced.
   */
  readonly delay: string | undefined;
  /** Whether the devices can be queried to verify that they would work. */
  readonly isProvable: boolean;
  /** The risk that remains with this method. */
  readonly caveat: string | undefined;
};

/** Returns the ID of the device that fences only this node. */
export function ownFenceDeviceId(node: string): string {
  return `fence-${node}`;
}

const BY_A_PERSON =
  'when a node is lost, its resources are recovered only after you run: crm fence confirm NODE';

const PDU: FenceKind = {
  help: 'a network-controlled power strip (PDU, over SNMP)',
  questions: pduQuestions,
  devices: (node, answers) =>
    pduParameters(node, answers).map((parameters, index) => ({
      id: `${ownFenceDeviceId(node)}${index === 0 ? '' : SECOND_PDU_SUFFIX}`,
      agent: 'fence-pdu',
      parameters,
    })),
  isShared: false,
  properties: {},
  needsWatchdog: false,
  delay: '10s',
  isProvable: true,
  caveat: undefined,
};

function bmcParameters(node: string, answers: SetupAnswers): Readonly<Record<string, string>> {
  return {
    pcmk_host_list: node,
    ip: answers['fence-address'] ?? '',
    username: answers['fence-user'] ?? '',
    password: answers['password-file'] ?? '',
  };
}

const IPMI: FenceKind = {
  help: 'the management controller (BMC) of each host, over IPMI',
  questions: (node, known) => [
    { option: 'fence-address', text: `BMC address for ${node}` },
    { option: 'fence-user', text: 'BMC user', proposal: known['fence-user'] },
    { option: 'password-file', text: 'BMC password', isSecret: true },
  ],
  devices: (node, answers) => [
    {
      id: ownFenceDeviceId(node),
      agent: 'fence-ipmi',
      parameters: bmcParameters(node, answers),
    },
  ],
  isShared: false,
  properties: {},
  needsWatchdog: false,
  delay: '20s',
  isProvable: true,
  caveat:
    'a BMC loses power together with its host; to recover from that too, add an arbitrator and the watchdogs (crm cluster init watchdog), or a PDU as a second level',
};

const REDFISH: FenceKind = {
  ...IPMI,
  help: 'the management controller (BMC) of each host, over Redfish (iDRAC, iLO, XClarity, OpenBMC)',
  questions: (node, known) => [
    { option: 'fence-address', text: `BMC address for ${node}`, check: faultOfHost },
    bmcCertificateQuestion(known['fence-certificate']),
    ...IPMI.questions(node, known).filter(({ option }) => option !== 'fence-address'),
  ],
  devices: (node, answers) => [
    {
      id: ownFenceDeviceId(node),
      agent: 'fence-redfish',
      parameters: {
        ...bmcParameters(node, answers),
        ...bmcCertificateParameters(answers['fence-certificate'] ?? ''),
      },
    },
  ],
};

const SMART_PLUG: FenceKind = {
  ...PDU,
  help: 'a Shelly or Tasmota smart plug for each host (tested against a simulation only)',
  questions: smartPlugQuestions,
  devices: (node, answers) => [
    {
      id: ownFenceDeviceId(node),
      agent: 'fence-smartplug',
      parameters: smartPlugParameters(node, answers),
    },
  ],
  caveat:
    'a plug cannot fence a host that has a battery, or while the plug itself has no power or Wi-Fi; give it a fixed address, and set the host to start when power returns',
};

function virtualMachine(hypervisor: Hypervisor): FenceKind {
  const { help, agent } = hypervisor;
  return {
    ...IPMI,
    help,
    questions: (node, known, answers) => hypervisorQuestions(hypervisor, node, known, answers),
    devices: (node, answers) => {
      const parameters = hypervisorParameters(hypervisor, node, answers);
      return [{ id: ownFenceDeviceId(node), agent, parameters }];
    },
    caveat:
      'the loss of a physical host is recovered only with a second host and crm cluster init watchdog; never save or suspend a running node, because it counts as off and then resumes with its services (docs/operate/fence-devices.md#fencing-virtual-machines)',
  };
}

const MANUAL: FenceKind = {
  help: 'no device: an administrator checks and confirms that a lost node is off',
  questions: () => [],
  devices: () => [
    {
      id: 'fence-by-hand',
      agent: 'fence-manual',
      parameters: { pcmk_host_check: 'none' },
    },
  ],
  isShared: true,
  properties: {},
  needsWatchdog: false,
  delay: undefined,
  isProvable: false,
  caveat: BY_A_PERSON,
};

const WATCHDOG: FenceKind = {
  help: 'the watchdog of each host: for two nodes with an arbitrator, or for three or more nodes',
  questions: () => [],
  devices: () => [
    {
      id: 'fence-watchdog',
      agent: 'fence-watchdog',
      parameters: { pcmk_host_check: 'none' },
    },
  ],
  isShared: true,
  properties: { 'stonith-watchdog-timeout': '-1' },
  needsWatchdog: true,
  delay: undefined,
  isProvable: false,
  caveat: `with fewer than three nodes and no arbitrator (crm cluster init qdevice), ${BY_A_PERSON}`,
};

const SBD: FenceKind = {
  help: 'a shared disk that every host can write to (SBD), plus the watchdog of each host',
  questions: (_node, known) => [
    {
      option: 'fence-disk',
      text: 'One to three shared disks, separated by commas, with the same path on every host (/dev/disk/by-id/…)',
      proposal: known['fence-disk'],
      isSettled: known['fence-disk'] !== undefined,
      check: (answer) => faultOfDisks(answer, known['fence-disk']),
    },
  ],
  devices: (_node, answers) => [
    {
      id: 'fence-sbd',
      agent: 'fence-sbd',
      parameters: { devices: sharedFenceDisks(answers).join(',') },
    },
  ],
  isShared: true,
  properties: {},
  needsWatchdog: true,
  delay: '10s',
  isProvable: true,
  caveat:
    'a lost node cannot be fenced without the shared disk; with three disks on independent storage, one can fail',
};

const NONE: FenceKind = {
  help: 'no device: the cluster then runs only hot standbys, such as a proxy or a resolver',
  questions: () => [],
  devices: () => [],
  isShared: true,
  properties: { 'stonith-enabled': 'false', 'hot-standby-only': 'true' },
  needsWatchdog: false,
  delay: undefined,
  isProvable: false,
  caveat:
    'without fencing, both nodes hold the addresses during a split, and services with data are refused (crm cluster init fence adds a device)',
};

/** The fencing methods, in the order in which they are offered. New ones go last, because answers can be numbers. */
export const FENCE_KINDS = {
  pdu: PDU,
  ipmi: IPMI,
  redfish: REDFISH,
  sbd: SBD,
  watchdog: WATCHDOG,
  manual: MANUAL,
  none: NONE,
  smartplug: SMART_PLUG,
  libvirt: virtualMachine(LIBVIRT),
  proxmox: virtualMachine(PROXMOX),
  vmware: virtualMachine(VMWARE),
} as const;

export type FenceKindName = keyof typeof FENCE_KINDS;

export const FENCE_KIND_NAMES = Object.keys(FENCE_KINDS) as readonly FenceKindName[];

export function fenceKindNamed(name: string | undefined): FenceKind | undefined {
  return FENCE_KIND_NAMES.includes(name as FenceKindName)
    ? FENCE_KINDS[name as FenceKindName]
    : undefined;
}

/**
 * Derives default answers for the next node from a configured device: the fencing method, and the settings that the
 * two nodes' devices may have in common.
 */
export function answersFromFenceDevice(
  agent: string,
  parameters: Readonly<Record<string, string>>,
  id = '',
): SetupAnswers {
  const { ip, ipaddr, username, login, sbd_device: legacy, devices = legacy } = parameters;
  const address = ip ?? ipaddr;
  const user = username ?? login;
  // Our agents can also be configured under the names of their executables.
  const name = agent.replace(/^fence_(holdfast_)?/, 'fence-');
  switch (name) {
    case 'fence-pdu':
      return definedAnswers(answersFromPdu(id, address, parameters));
    case 'fence-ipmi':
      return definedAnswers({ fence: 'ipmi', 'fence-user': user });
    case 'fence-redfish':
      return definedAnswers({
        fence: 'redfish',
        'fence-user': user,
        'fence-certificate': parameters['ssl_ca_file'],
      });
    case 'fence-sbd':
    case 'external/sbd':
      return {
        fence: 'sbd',
        ...(devices === undefined ? {} : { 'fence-disk': splitWatchdogDisks(devices).join(',') }),
      };
    default:
      return definedAnswers({
        fence: /^fence-(manual|watchdog|smartplug)$/.exec(name)?.[1],
        ...answersFromHypervisorDevice(agent, parameters),
      });
  }
}

function definedAnswers(answers: Readonly<Record<string, string | undefined>>): SetupAnswers {
  return Object.fromEntries(
    Object.entries(answers).flatMap(([option, answer]) =>
      answer === undefined ? [] : [[option, answer]],
    ),
  );
}

/** Returns the fencing method of a configured device, or undefined if setup does not create such devices. */
export function fenceKindOfAgent(agent: string): FenceKind | undefined {
  return fenceKindNamed(answersFromFenceDevice(agent, {})['fence']);
}

/** Returns the shared disks, which may be separated by commas, semicolons or spaces. */
export function sharedFenceDisks(answers: SetupAnswers): readonly string[] {
  return splitWatchdogDisks(answers['fence-disk'] ?? '');
}

/**
 * Returns an error message if the disk list is invalid. All nodes share one device, so they must use the same disk
 * paths.
 */
function faultOfDisks(answer: string, known: string | undefined): string | undefined {
  const disks = splitWatchdogDisks(answer);
  const isUsable = [1, 2, 3].includes(disks.length) && new Set(disks).size === disks.length;
  if (!isUsable || disks.some((each) => !each.startsWith('/')))
    return 'enter the absolute paths of one to three distinct disks, separated by commas';
  return known === undefined || disks.join(',') === known
    ? undefined
    : `the cluster uses ${known} for fencing, and every host must use the same path`;
}

/** Returns the risk that remains with this fencing method, or undefined if there is none. */
export function fenceKindCaveat(
  kind: FenceKind,
  hasArbitrator: boolean,
  hasWatchdogs = false,
): string | undefined {
  if (kind.caveat === IPMI.caveat && hasArbitrator && hasWatchdogs) return undefined;
  return kind === WATCHDOG && hasArbitrator ? undefined : kind.caveat;
}
