/** The name of an agent in the configuration, such as `ocf:heartbeat:IPaddr2` or `systemd:nginx`. */
export type AgentName = {
  readonly class: string;
  /** Empty unless the class is `ocf`. */
  readonly provider: string;
  readonly type: string;
};

/** Formats an agent name as operators write it, such as `ocf:holdfast:service` or `stonith:fence-pdu`. */
export function formatAgentName({ class: standard, provider, type }: AgentName): string {
  return provider === '' ? `${standard}:${type}` : `${standard}:${provider}:${type}`;
}

/** The classes whose agents are services of the host: init scripts or systemd units. */
export type ServiceClass = 'lsb' | 'service' | 'systemd';

export function isServiceClass(name: string | undefined): name is ServiceClass {
  return name === 'lsb' || name === 'service' || name === 'systemd';
}

/** The types of systemd unit that can be resources. */
export const SYSTEMD_UNIT_TYPES: readonly string[] = [
  'service',
  'socket',
  'mount',
  'automount',
  'swap',
  'timer',
  'path',
  'target',
];

/** Returns the unit that an agent type names. A name without a suffix is a service (C3.1.1). */
export function systemdUnitName(type: string): string {
  return SYSTEMD_UNIT_TYPES.some((suffix) => type.endsWith(`.${suffix}`))
    ? type
    : `${type}.service`;
}

/** The longest start or stop that a unit's own settings can obtain. */
export const UNIT_TIMEOUT_MS_MAX = 2 * 3_600_000;

export function isTimerUnit(name: string): boolean {
  return /^[\w:.@\\-]+\.timer$/.test(name);
}

export function isTimerAgent(
  agent: { readonly class: string; readonly type: string } | undefined,
): boolean {
  return (agent?.class === 'systemd' || agent?.class === 'service') && isTimerUnit(agent.type);
}

/** The outcomes of the job that a timer runs. */
export const JOB_OUTCOMES = ['none', 'running', 'done', 'failed', 'interrupted'] as const;
