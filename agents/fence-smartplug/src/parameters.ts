import type { FenceContext } from '@holdfast/agent';
import { ENDPOINT_PARAMETERS } from '@holdfast/device-http';

export const PLUG_PARAMETERS = {
  ip: {
    type: 'string',
    required: true,
    aliases: ['ipaddr'],
    shortdesc: 'Address or host name of the smart plug',
  },
  ipport: {
    type: 'integer',
    minimum: 1,
    maximum: 65_535,
    shortdesc: 'TCP port: by default 80, or 443 with an ssl_ parameter; 443 selects HTTPS',
  },
  username: { type: 'string', default: 'admin', aliases: ['login'], shortdesc: 'User name' },
  password: {
    type: 'string',
    isPrivate: true,
    aliases: ['passwd'],
    shortdesc: "Password of the plug's web interface",
  },
  ...ENDPOINT_PARAMETERS,
  firmware: {
    type: 'string',
    default: 'auto',
    values: ['auto', 'shelly', 'shelly-gen1', 'tasmota'],
    shortdesc: 'API of the plug; shelly means the second generation or later',
  },
  mac: {
    type: 'string',
    pattern: '^([0-9A-Fa-f]{2}[:-]?){6}$',
    shortdesc: 'MAC address of the plug, by default the first one seen; no other plug is switched',
  },
  shell_timeout: {
    type: 'duration',
    default: '10',
    shortdesc: 'How long a request is retried; each attempt waits half as long',
  },
} as const;

export type PlugContext = FenceContext<typeof PLUG_PARAMETERS>;
