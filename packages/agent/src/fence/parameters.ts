import { DEFAULT_DISCHARGE_MS } from '@holdfast/base';
import type { ParameterSpecs } from '../parameters.ts';

/** The parameters that every power fence agent accepts in addition to its own. */
export const STANDARD_FENCE_PARAMETERS = {
  action: {
    type: 'string',
    shortdesc: 'Fencing action',
    default: 'reboot',
    values: [
      'on',
      'off',
      'reboot',
      'status',
      'monitor',
      'list',
      'list-status',
      'metadata',
      'validate-all',
    ],
  },
  plug: { type: 'string', shortdesc: 'Outlets, separated by commas', aliases: ['port'] },
  power_wait: {
    type: 'duration',
    default: '0',
    shortdesc: 'How long to wait after a power command before checking the status',
  },
  power_timeout: {
    type: 'duration',
    default: '20',
    shortdesc: 'How long to wait for the device to report the new power state',
  },
  discharge_time: {
    type: 'duration',
    default: `${DEFAULT_DISCHARGE_MS / 1000}`,
    shortdesc:
      'How long the outlets must stay off before the node counts as off, because a power supply stores energy',
  },
  delay: { type: 'duration', default: '0', shortdesc: 'How long to wait before powering off' },
  retry_on: {
    type: 'integer',
    default: 1,
    minimum: 0,
    maximum: 10,
    shortdesc: 'Number of times to retry powering on',
  },
} as const satisfies ParameterSpecs;

type DeviceShape = {
  readonly isSingle?: boolean;
  readonly switchesMains?: boolean;
  readonly unfencing?: object;
};

/** Returns the standard parameters that apply to an agent's device. */
export function standardParametersFor({
  isSingle = false,
  unfencing,
  switchesMains = !isSingle && unfencing === undefined,
}: DeviceShape): ParameterSpecs {
  const omitted = [isSingle && 'plug', !switchesMains && 'discharge_time'];
  return Object.fromEntries(
    Object.entries(STANDARD_FENCE_PARAMETERS).filter(([name]) => !omitted.includes(name)),
  );
}
