/** The agent's parameters, named as in other IPMI fence agents. */

export const IPMI_PARAMETERS = {
  ip: {
    type: 'string',
    required: true,
    aliases: ['ipaddr'],
    shortdesc: 'Address or host name of the BMC',
  },
  ipport: {
    type: 'integer',
    default: 623,
    minimum: 1,
    maximum: 65_535,
    aliases: ['udpport'],
    shortdesc: 'UDP port of the RMCP service',
  },
  username: {
    type: 'string',
    default: '',
    aliases: ['login'],
    shortdesc: 'BMC user with access to the LAN channel',
  },
  password: {
    type: 'string',
    isPrivate: true,
    aliases: ['passwd'],
    shortdesc: 'Password of the BMC user, up to 20 bytes',
  },
  password_script: {
    type: 'string',
    aliases: ['passwd_script'],
    shortdesc: 'Program that prints the password (alternative to password)',
  },
  privlvl: {
    type: 'string',
    default: 'administrator',
    values: ['callback', 'user', 'operator', 'administrator'],
    shortdesc: 'Privilege level to request; power control requires at least operator',
  },
  cipher: {
    type: 'string',
    default: 'auto',
    pattern: '^(auto|[0-9]{1,2})$',
    shortdesc: 'Cipher suite; auto tries 17 and falls back to 3',
  },
  kg: {
    type: 'string',
    isPrivate: true,
    shortdesc: 'BMC key (K_g) as text, up to 20 bytes, if the BMC has one',
  },
  hexadecimal_kg: {
    type: 'string',
    isPrivate: true,
    pattern: '^(0[xX])?([0-9a-fA-F]{2})*$',
    shortdesc: 'BMC key (K_g) in hexadecimal (alternative to kg)',
  },
  lanplus: {
    type: 'boolean',
    default: true,
    shortdesc: 'Use IPMI 2.0, the only supported version',
  },
  method: {
    type: 'string',
    default: 'onoff',
    values: ['onoff'],
    shortdesc:
      'Reboot method; cycle is not supported because it cannot confirm that the power was off',
  },
  login_timeout: {
    type: 'duration',
    default: '5',
    shortdesc: 'Login timeout, including the wait for a free session',
  },
  shell_timeout: {
    type: 'duration',
    default: '10',
    shortdesc: 'Timeout for the response to a command',
  },
  ipmi_repeat: {
    type: 'duration',
    default: '1s',
    shortdesc: 'Time to wait before resending an unanswered request',
  },
} as const;
