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
