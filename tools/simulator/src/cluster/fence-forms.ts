/**
 * The forms in which users write the fencing configuration. None of them changes which outlet fences a node, or after
 * which delay, so the checks are the same as for the plain form.
 */
import type { ClusterDesign } from '../scenario/scenario.ts';

type Values = Readonly<Record<string, string | undefined>>;

/** A PDU or BMC as the plain form configures it. */
export type PowerDevice = {
  readonly cluster: ClusterDesign;
  readonly isBmc: boolean;
  readonly plugs: readonly (readonly [node: string, plug: string])[];
  readonly parameters: Readonly<Record<string, string>>;
};

/** Returns the parameters that change. An undefined value removes one. */
type Form = (device: PowerDevice) => Values | false;

function hostMap(entry: (node: string, plug: string) => string, separator: string): Form {
  return ({ plugs }) => ({ pcmk_host_map: plugs.map((each) => entry(...each)).join(separator) });
}

function fixedPlug(name: string): Form {
  return ({ plugs: [own, ...others] }) =>
    others.length === 0 && { pcmk_host_map: undefined, pcmk_host_list: own?.[0], [name]: own?.[1] };
}

function queriedHosts(check: string): Form {
  return ({ plugs, cluster }) => plugs.length === cluster.nodes && { pcmk_host_check: check };
}

/** Rewrites a fixed delay for one node. `isOwn` is set if the device fences no other. */
function delayed(write: (node: string, length: string, isOwn: boolean) => Values | false): Form {
  return ({ parameters, plugs }) => {
    const [node = '', length] = parameters['pcmk_delay_base']?.split(':') ?? [];
    const isFixed = !('pcmk_delay_max' in parameters);
    return length !== undefined && isFixed && write(node, length, plugs.length === 1);
  };
}

/** Rewrites the BMC of a node that has a second level. */
function firstLevel(form: Form): Form {
  return (device) => device.isBmc && hasPdusBehindBmc(device.cluster) && form(device);
}

const always =
  (values: Values): Form =>
  () =>
    values;

/** A design has at most one form of each group. */
const DEVICE_FORMS = {
  hosts: {
    'spaced-map': hostMap((node, plug) => `${node}=${plug}`, ' '),
    'uppercase-map': hostMap((node, plug) => `${node.toUpperCase()}:${plug}`, '; '),
    'escaped-map': hostMap((node, plug) => `\\${node}:\\${plug}`, ';'),
    'untidy-map': hostMap((node, plug) => `:9;7;${node}:${plug};old-${node}:8;`, '\t'),
    'fixed-plug': fixedPlug('plug'),
    'fixed-port': fixedPlug('port'),
    'dynamic-port': always({ port: 'dynamic' }),
    'host-argument': always({ pcmk_host_argument: 'outlet', pcmk_host_check: 'Static-List' }),
    'no-host-argument': ({ isBmc }) => isBmc && { pcmk_host_argument: 'none' },
    'listed-hosts': queriedHosts('dynamic-list'),
    'status-hosts': queriedHosts('status'),
    'any-host': queriedHosts('none'),
  },
  /** The cluster must ignore these replacements of actions, because they would be harmful. */
  actions: {
    'off-queries': always({ pcmk_off_action: 'status', action: 'monitor' }),
    'off-switches-on': always({ pcmk_off_action: 'on', pcmk_metadata_action: 'off' }),
    'off-interrupts': always({ pcmk_off_action: 'diag', pcmk_reboot_action: 'cycle' }),
    'off-restarts': always({ pcmk_off_action: 'reboot', pcmk_on_action: 'on' }),
    'on-switches-off': always({ pcmk_on_action: 'off', pcmk_status_action: 'monitor' }),
    'on-restarts': always({ pcmk_on_action: 'reboot', pcmk_status_action: 'reboot' }),
    'queries-switch': always({
      pcmk_status_action: 'off',
      pcmk_monitor_action: 'off',
      pcmk_list_action: 'off',
    }),
  },
  /** Invalid values are treated as unset. A BMC that may switch the wrong node leaves fencing to the next level. */
  details: {
    'repeated-entry': firstLevel(hostMap((node, plug) => `${node}:9;${node}:${plug}`, ';')),
    'copied-address': firstLevel(always({ ip: 'bmc' })),
    'reboot-timeout': ({ parameters }) => ({
      pcmk_off_timeout: '0',
      pcmk_reboot_timeout: parameters['pcmk_off_timeout'],
    }),
    'invalid-limits': ({ parameters }) => ({
      pcmk_action_limit: 'none',
      pcmk_on_timeout: 'soon',
      pcmk_list_retries: 'many',
      discharge_time: parameters['discharge_time'] ?? 'long',
    }),
    'no-action-limit': always({ pcmk_action_limit: '-1' }),
  },
  delays: {
    'uppercase-delay': delayed((node, length) => ({
      pcmk_delay_base: `${node.toUpperCase()}=${length}`,
    })),
    'common-delay': delayed((node, length) => ({ pcmk_delay_base: `0;${node}:${length}` })),
    'single-delay': delayed((_, length, isOwn) => isOwn && { pcmk_delay_base: length }),
    'agent-delay': delayed((_, delay, isOwn) => isOwn && { pcmk_delay_base: undefined, delay }),
    'capped-delay': delayed(
      (_, length, isOwn) => isOwn && { pcmk_delay_base: '10 min', pcmk_delay_max: length },
    ),
  },
} satisfies Record<string, Record<string, Form>>;

/** The names of the forms, by group. `cluster/cib.ts` writes those that are not parameters. */
export const FENCE_FORM_GROUPS: readonly (readonly string[])[] = [
  ...Object.values(DEVICE_FORMS).map((forms) => Object.keys(forms)),
  ['level-patterns', 'level-attributes'],
  ['spare-stopped', 'spare-invalid', 'spare-foreign'],
  ['levels-with-peers', 'grouped-devices', 'shortest-watchdog-wait'],
];

/** A device that is connected to nothing, and that the configuration excludes from use. */
export const SPARE_DEVICE = 'a-spare';

export function hasFenceForm({ fenceForms = [] }: ClusterDesign, name: string): boolean {
  return fenceForms.includes(name);
}

function hasPdusBehindBmc({ fencing }: ClusterDesign): boolean {
  return /^bmc-then-.*pdu$/.test(fencing);
}

/** Returns true if the configuration shows that the BMCs may switch the wrong node. An unknown agent may have plugs. */
export function hasMisassignedBmcs(cluster: ClusterDesign): boolean {
  const isCopied = hasFenceForm(cluster, 'copied-address') && cluster.fenceAgents !== 'unknown';
  return hasPdusBehindBmc(cluster) && (isCopied || hasFenceForm(cluster, 'repeated-entry'));
}

/** Returns true if the levels also name the devices of the other nodes. A device with one switch cannot be misused. */
export function listsDevicesOfPeers(cluster: ClusterDesign, kind: string): boolean {
  const hasFixedPlugs = hasFenceForm(cluster, 'fixed-plug') || hasFenceForm(cluster, 'fixed-port');
  const hasOneSwitch = hasFixedPlugs || (kind === 'bmc' && cluster.fenceAgents !== 'unknown');
  return hasOneSwitch && hasFenceForm(cluster, 'levels-with-peers');
}

/** Returns the parameters of the device in the forms of its design. */
export function writtenParameters(device: PowerDevice): Record<string, string> {
  const written: Values = Object.values<Record<string, Form>>(DEVICE_FORMS)
    .flatMap((forms) => Object.entries(forms))
    .filter(([name]) => hasFenceForm(device.cluster, name))
    .reduce<Values>((all, [, form]) => ({ ...all, ...form(device) }), device.parameters);
  return Object.fromEntries(
    Object.entries(written).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, value]],
    ),
  );
}
