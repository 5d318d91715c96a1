/** Turns a design into everything that the playground runs. */
import { formatAgentName, type NodeName } from '@holdfast/base';
import type { Confinement } from '@holdfast/base/confinement';
import {
  changeSection,
  clusterOption,
  type Configuration,
  newXmlElement,
  readConfiguration,
  setNvPair,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { everyFenceDevice, isWatchdogFenceDevice } from '@holdfast/fencing';
import { ElementCopier } from './copies.ts';
import {
  type DeviceSite,
  type SimulatedFencing,
  simulateFencing,
  uplinkAddress,
} from './fencing.ts';
import { DEVICELESS, MODELS } from './models.ts';
import { designNotes } from './notes.ts';
import { type Design, readDesign } from './read.ts';
import { findRealResources, primitivesOf, replaceResource } from './resources.ts';
import { rewriteCib, STAND_IN } from './rewrite.ts';

export const DEFAULT_DESIGN = `
primitive address ocf:holdfast:address op monitor interval=2s
primitive server ocf:holdfast:service op monitor interval=2s
group shop address server
rsc_defaults resource-stickiness=100
location shop-prefers-haone shop 50: haone
`;

export type Plan = Pick<SimulatedFencing, 'hardware' | 'disks'> & {
  readonly nodes: readonly NodeName[];
  readonly cib: XmlElement;
  /** The timeout of the simulated watchdogs, or undefined if the nodes have none. */
  readonly watchdogSeconds: number | undefined;
  /** The agents that run unchanged. */
  readonly realAgents: readonly string[];
  readonly confinement: Confinement;
  /** The lines that tell the user what was replaced by what. */
  readonly report: readonly string[];
};

const WATCHDOG_SECONDS = 5;
const WATCHDOG_SECONDS_MIN = 2;

/** `real` holds the values of `--real`. Throws a `PlaygroundRefusal` if the design cannot be run. */
export function planPlayground(text: string, real: readonly string[], site: DeviceSite): Plan {
  const design = readDesign(text);
  const original = withFenceDevice(design, site.ownModel?.agent ?? MODELS.pdu.agent);
  const { configuration } = readConfiguration(original);
  const { hardware, disks, replacements } = simulateFencing(configuration, design.nodes, site);
  const unchanged = findRealResources(configuration, real);
  const rows = primitivesOf(configuration.resources).map((each) => ({
    id: each.id,
    from:
      original !== design.cib && replacements.has(each.id) ? 'added' : formatAgentName(each.agent),
    to: replacements.get(each.id) ?? replaceResource(each, unchanged.includes(each)),
  }));
  const cib = rewriteCib(original, new Map(rows.map(({ id, to }) => [id, to])));
  const models = [...Object.values({ ...MODELS, ...DEVICELESS }), site.ownModel ?? MODELS.pdu];
  const realAgents = [
    ...unchanged.map(({ agent }) => formatAgentName(agent)),
    ...real.filter((name) => name.startsWith('ocf:')),
  ];
  return {
    nodes: design.nodes,
    realAgents,
    cib: withAttributes(cib, { epoch: '1' }),
    hardware,
    disks,
    watchdogSeconds: disks.length > 0 ? WATCHDOG_SECONDS : watchdogSecondsOf(configuration),
    confinement: {
      agents: [
        formatAgentName(STAND_IN),
        ...models.map(({ agent }) => `stonith:${agent}`),
        ...realAgents,
        'ocf:holdfast:dummy',
      ],
      targets: [
        ...hardware.flatMap(({ address }) => [address, `${address}:${site.port}`]),
        uplinkAddress(site),
        ...disks,
      ],
    },
    report: [
      ...rows.map(({ id, from, to }) => `  ${id} (${from}): ${to.description}`),
      ...designNotes(original, cib),
    ],
  };
}

function watchdogSecondsOf(configuration: Configuration): number | undefined {
  const waitMs = clusterOption(configuration, 'stonith-watchdog-timeout');
  if (waitMs === 'auto') return WATCHDOG_SECONDS;
  if (waitMs > 0)
    return Math.max(WATCHDOG_SECONDS_MIN, Math.min(WATCHDOG_SECONDS, Math.floor(waitMs / 2000)));
  const hasDevice = everyFenceDevice(configuration).some(({ device }) =>
    isWatchdogFenceDevice(device),
  );
  return hasDevice ? WATCHDOG_SECONDS : undefined;
}

/** Adds a device to a design that needs fencing and has none, as is usual for a script that follows `cluster init`. */
function withFenceDevice({ cib, nodes }: Design, agent: string): XmlElement {
  const { configuration } = readConfiguration(cib);
  const hasFencing =
    everyFenceDevice(configuration).length > 0 || watchdogSecondsOf(configuration) !== undefined;
  if (hasFencing || !clusterOption(configuration, 'stonith-enabled')) return cib;
  const id = new ElementCopier(cib).freshId('fencing');
  const parameters = {
    pcmk_host_map: nodes.map((node, index) => `${node}:${index + 1}`).join(';'),
    ...(nodes.length === 2 && { pcmk_delay_base: `${nodes[0] ?? ''}:10s` }),
  };
  const monitor = newXmlElement('op', {
    id: `${id}-monitor-10s`,
    name: 'monitor',
    interval: '10s',
  });
  const device = Object.entries(parameters).reduce(
    (owner, [name, value]) =>
      setNvPair(owner, 'instance_attributes', `${id}-added`, { name, value }),
    newXmlElement('primitive', { id, class: 'stonith', type: agent }, [
      newXmlElement('operations', {}, [monitor]),
    ]),
  );
  return changeSection(cib, 'resources', (old) => withChildren(old, [...old.children, device]));
}
