/** The changes that the analysis recommends, with the commands that apply them. */
import { listOf, type NodeName } from '@holdfast/base';
import { clusterOption, isHotStandbyOnly } from '@holdfast/cib';
import { confArbitratorDevice } from '@holdfast/corosync-conf';
import {
  type FenceDevice,
  fencePlanFor,
  isWatchdogFenceDevice,
  completedFenceLevels,
  fencingTopologyCommand,
  targetsOf,
} from '@holdfast/fencing';
import type { Design } from '../design/design.ts';
import { findPart, ownerOf, partsOf, supplyName } from '../layout/model.ts';

/** In a command, an uppercase word stands for a value that the administrator must supply. */
export type Fix = { readonly text: string; readonly commands: readonly string[] };

/** Longer than a slow fence device plus the difference between the times at which two nodes detect a split. */
const FENCING_DELAY = '15s';

export function isSameFix(one: Fix | undefined, other: Fix): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

export function hasArbitrator({ conf }: Design): boolean {
  return confArbitratorDevice(conf.quorum) !== undefined;
}

/** Returns the IDs of the devices on each fencing level of the node. */
function levelsOf({ fencing }: Design, node: NodeName): readonly (readonly string[])[] {
  return fencePlanFor(fencing, { target: node, action: 'off' }).map((level) =>
    level.map(({ id }) => id),
  );
}

export function nodesWithoutDevice(design: Design): readonly NodeName[] {
  return design.nodes.filter((node) => levelsOf(design, node).length === 0);
}

/** Returns the commands that enable options in the quorum section of corosync.conf on all nodes. */
export function quorumOptionCommands(options: readonly string[]): readonly string[] {
  const changes = options.map((option) => `crm corosync set quorum.${option} 1`);
  return changes.length === 0 ? [] : [...changes, 'crm corosync push', 'crm corosync reload'];
}

/** Returns the commands that keep a node from fencing the others after it has booted without contact to them. */
export function waitAfterBootCommands(design: Design): readonly string[] {
  const { twoNode, waitForAll } = design.conf.quorum;
  const isPlainPair = design.nodes.length === 2 && !hasArbitrator(design);
  const isIgnored = clusterOption(design.configuration, 'no-quorum-policy') === 'ignore';
  return [
    ...quorumOptionCommands([
      ...(isPlainPair && !twoNode ? ['two_node'] : []),
      ...(isPlainPair && waitForAll === false ? ['wait_for_all'] : []),
    ]),
    ...(isIgnored ? ['crm configure property no-quorum-policy=stop'] : []),
  ];
}

export function enableFencing(design: Design): Fix {
  if (isHotStandbyOnly(design.configuration))
    return { text: 'Add a fence device on each node.', commands: ['crm cluster init fence'] };
  const quorum = waitAfterBootCommands(design);
  const enable = [...quorum, 'crm configure property stonith-enabled=true'];
  const reason =
    quorum.length === 0
      ? ''
      : ' The quorum settings must also change, or the nodes would take turns fencing each other.';
  const unprotected = nodesWithoutDevice(design);
  if (unprotected.length === 0) return { text: `Enable fencing.${reason}`, commands: enable };
  const delay =
    design.nodes.length === 2 && !hasArbitrator(design)
      ? ` pcmk_delay_base=${design.nodes[0] ?? ''}:${FENCING_DELAY}`
      : '';
  const map = unprotected.map((node) => `${node}:OUTLET`).join(';');
  return {
    text: `Configure a fence device for ${listOf(unprotected)}, such as a switched PDU, and enable fencing.${reason}`,
    commands: [
      `crm configure primitive fence-pdu stonith:fence-pdu params ip=ADDRESS pcmk_host_map="${map}"${delay}`,
      ...enable,
    ],
  };
}

/** Returns the steps that are missing for watchdog fencing, which needs no device that could fail with the node. */
export function addSecondMethod(design: Design): Fix {
  const { configuration, fencing, layout, nodes } = design;
  const existing = fencing.devices.find(isWatchdogFenceDevice)?.id;
  const id = existing ?? 'fence-watchdog';
  const needsArbitrator = nodes.length === 2 && !hasArbitrator(design);
  const needsWatchdog = partsOf(layout, 'node').some(({ watchdogMs }) => watchdogMs === 0);
  const needsLevel = nodes.some(
    (node) => levelsOf(design, node).length > 0 && !levelsOf(design, node).flat().includes(id),
  );
  const steps: readonly (readonly [boolean, string])[] = [
    [needsArbitrator, 'crm cluster init qdevice --qnetd-hostname HOST'],
    [
      clusterOption(configuration, 'no-quorum-policy') === 'ignore',
      'crm configure property no-quorum-policy=stop',
    ],
    [
      clusterOption(configuration, 'stonith-watchdog-timeout') === 0,
      'crm configure property stonith-watchdog-timeout=-1',
    ],
    [
      needsLevel && existing === undefined,
      `crm configure primitive ${id} stonith:fence-watchdog params pcmk_host_check=none`,
    ],
    [
      needsLevel,
      fencingTopologyCommand(fencing, nodes, (node) => [
        ...levelsOf(design, node).filter((level) => !level.includes(id)),
        [id],
      ]),
    ],
  ];
  const commands = steps.filter(([isNeeded]) => isNeeded).map(([, command]) => command);
  if (commands.length === 0 && !needsWatchdog)
    return {
      text: 'Add a fencing level whose device has its own power supply and network path, such as a switched PDU.',
      commands,
    };
  const sentences = [
    'Add watchdog fencing, which works without a response from the node or its fence device.',
    ...(needsWatchdog
      ? ['First create /etc/holdfast/sbd on every node, and restart one node at a time.']
      : []),
    ...(needsArbitrator ? ['Two nodes also need an arbitrator on an independent host.'] : []),
    ...(partsOf(layout, 'pdu').length === 0 && partsOf(layout, 'bmc').length > 0
      ? ['A switched PDU as the second fencing level is an alternative.']
      : []),
  ];
  return { text: sentences.join(' '), commands };
}

export function addLink({ nodes }: Design): Fix {
  return {
    text: 'Add a link that shares no switch, cable or power source with the existing ones.',
    commands: [`crm corosync link add ${nodes.map((node) => `${node}=ADDRESS`).join(' ')}`],
  };
}

export function addFencingDelay(design: Design, survivor: NodeName): Fix {
  const changes = design.nodes.flatMap((node) =>
    (fencePlanFor(design.fencing, { target: node, action: 'off' })[0] ?? []).flatMap(
      ({ id, parameters }, index) => {
        const others = ['pcmk_delay_max', 'delay']
          .filter((name) => parameters[name] !== undefined)
          .map((name) => `crm resource param ${id} delete ${name}`);
        const isDelayed = node === survivor && index === 0;
        const isSet = isDelayed || parameters['pcmk_delay_base'] !== undefined;
        return [
          ...others,
          ...(isSet
            ? [`crm resource param ${id} set pcmk_delay_base ${survivor}:${FENCING_DELAY}`]
            : []),
        ];
      },
    ),
  );
  return {
    text: `Delay the fencing of ${survivor}, so that it always wins the race.`,
    commands: [...new Set(changes)],
  };
}

/** Returns the host map that matches the wiring or, for a BMC, the host list. */
export function correctHostMap({ layout, fencing, nodes }: Design, device: FenceDevice): Fix {
  const { id, parameters } = device;
  const owner = ownerOf(layout, device);
  const remove = (...names: readonly string[]): readonly string[] =>
    names
      .filter((name) => parameters[name] !== undefined)
      .map((name) => `crm resource param ${id} delete ${name}`);
  if (owner?.node !== undefined)
    return {
      text: `Use ${id} for ${owner.node} only, also in the fencing topology, and give each other node a device with the address of its own BMC.`,
      commands: [
        ...remove('pcmk_host_map', 'pcmk_host_check'),
        `crm resource param ${id} set pcmk_host_list ${owner.node}`,
      ],
    };
  const entries = targetsOf(fencing, device, nodes).map((node) => {
    const outlets = (findPart(layout, node)?.power ?? []).flatMap(({ source, outlet }) =>
      source === owner?.name && outlet !== undefined ? [outlet] : [],
    );
    return outlets.length === 0 ? undefined : `${node}:${outlets.join(',')}`;
  });
  if (entries.includes(undefined))
    return {
      text: `Plug each node that ${id} fences into its own outlet of ${owner?.name ?? ''}, or change the device to the PDU that supplies the node.`,
      commands: [],
    };
  return {
    text: `Make the host map of ${id} match the wiring.`,
    commands: [
      ...remove('plug', 'port'),
      `crm resource param ${id} set pcmk_host_map "${entries.join(';')}"`,
    ],
  };
}

export function switchAllSupplies(design: Design, node: NodeName): Fix {
  const { layout, fencing } = design;
  const devicesFor = (target: NodeName, pdu: string): readonly FenceDevice[] =>
    fencing.devices.filter(
      (device) =>
        ownerOf(layout, device)?.name === pdu &&
        targetsOf({ ...fencing, levels: [] }, device, [target]).length > 0,
    );
  const power = findPart(layout, node)?.power ?? [];
  const unswitched = power.filter(
    ({ source, outlet }) => outlet === undefined || devicesFor(node, source).length === 0,
  );
  if (unswitched.length > 0)
    return {
      text: `Replace ${listOf(unswitched.map(supplyName))} with an outlet that a fence device can switch for ${node}, and put the devices for all its supplies on one fencing level.`,
      commands: [],
    };
  const pdusOf = (target: NodeName): readonly string[] => [
    ...new Set(findPart(layout, target)?.power.map(({ source }) => source)),
  ];
  const [only] = pdusOf(node).length === 1 ? devicesFor(node, pdusOf(node).join('')) : [];
  if (only !== undefined) return correctHostMap(design, only);
  const isPdu = (device: FenceDevice): boolean => ownerOf(layout, device)?.kind === 'pdu';
  const command = fencingTopologyCommand(fencing, design.nodes, (target) => {
    const wired = pdusOf(target).flatMap((pdu) => devicesFor(target, pdu));
    return completedFenceLevels(fencing, target, wired, isPdu);
  });
  return {
    text: "Put the devices for all of a node's supplies on one fencing level, so that all of them must be off.",
    commands: [command],
  };
}
