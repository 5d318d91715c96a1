/** The table of all fence device parameters that the cluster itself reads, regardless of the agent. */
import type { OptionType } from '@holdfast/cib';
import { DISCHARGE_TIME } from './discharge.ts';
import { HOST_CHECKS } from './hosts.ts';
import { QUERY_POWER, SWITCHES_POWER } from './power-queries.ts';
import { TRUST_EXIT_CODE } from './proof.ts';

export type FencingParameter = {
  readonly name: string;
  /**
   * `delay` is a single duration or one duration per node, `plugs` is a plug per node, and `names` is a list of nodes.
   */
  readonly type: OptionType | 'delay' | 'plugs' | 'names';
  /** The default, as it would be written in the configuration, or an empty string. */
  readonly fallback: string;
  readonly meaning: string;
};

function parameter(
  name: string,
  type: FencingParameter['type'],
  fallback: string,
  meaning: string,
): FencingParameter {
  return { name, type, fallback, meaning };
}

const ACTIONS = ['reboot', 'off', 'on', 'list', 'monitor', 'status', 'metadata'] as const;

/** The `pcmk_*` parameters, and legacy parameters found in older configurations. */
export const FENCING_PARAMETERS: readonly FencingParameter[] = [
  parameter('pcmk_host_list', 'names', '', 'nodes that the device can fence, such as haone hatwo'),
  parameter('pcmk_host_map', 'plugs', '', 'mapping of nodes to plugs, such as haone:1;hatwo:2,3'),
  parameter(
    'pcmk_host_check',
    HOST_CHECKS,
    '',
    'how to determine whether the device can fence a node; default: use the host list or map, if set',
  ),
  parameter(
    'pcmk_host_argument',
    'text',
    'plug',
    'the agent parameter that receives the plug, or none',
  ),
  parameter(
    'pcmk_delay_base',
    'delay',
    '0',
    'delay before powering off: 15s, or per node haone:15s;hatwo:0',
  ),
  parameter(
    'pcmk_delay_max',
    'duration',
    '0',
    'add a random delay, so that the total delay is at most this value',
  ),
  parameter('pcmk_action_limit', 'integer', '1', 'maximum concurrent actions; -1 for no limit'),
  parameter(
    TRUST_EXIT_CODE,
    'boolean',
    'false',
    'treat a successful off action as confirmation, for agents that cannot report the power status',
  ),
  parameter(
    QUERY_POWER,
    'boolean',
    '',
    'query the power status periodically and when a node stops responding; default: only with known power agents',
  ),
  parameter(
    SWITCHES_POWER,
    'boolean',
    '',
    "whether a reboot may switch the device on again; default: if the agent's metadata shows that it switches power",
  ),
  parameter(
    DISCHARGE_TIME,
    'duration',
    '',
    'how long a node can run on the energy in its power supply; at least 1s, or 0 if it has none; default: 3s for outlets and unknown agents, otherwise 0',
  ),
  ...ACTIONS.flatMap((action) => [
    parameter(`pcmk_${action}_action`, 'text', action, `agent action to run for ${action}`),
    parameter(
      `pcmk_${action}_timeout`,
      'duration',
      '',
      `timeout for ${action}, overriding stonith-timeout`,
    ),
    parameter(`pcmk_${action}_retries`, 'integer', '2', `total number of attempts for ${action}`),
  ]),
  parameter(
    'provides',
    'text',
    '',
    'set to unfencing; kept for compatibility, now a meta-attribute',
  ),
  parameter('stonith-timeout', 'duration', '', 'kept for compatibility'),
  parameter('priority', 'integer', '0', 'kept for compatibility'),
  parameter('action', 'text', '', 'ignored; the cluster chooses the action'),
];

export function findFencingParameter(name: string): FencingParameter | undefined {
  return FENCING_PARAMETERS.find((each) => each.name === name);
}
