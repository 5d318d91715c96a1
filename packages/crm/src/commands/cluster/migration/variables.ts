/** Decides which environment variables of Pacemaker's and Corosync's units still apply under Holdfast. */

/** The first match applies. Any other variable of Pacemaker's unit is there for the agents. */
const NOT_CARRIED: readonly (readonly [RegExp, string])[] = [
  [/^export\s/, 'systemd ignores lines that begin with export'],
  [
    /^PCMK_node_start_state$/,
    'a node joins in the state that it last had; to keep it out after a reboot, run crm cluster disable',
  ],
  [/^PCMK_node_action_limit$/, 'set the cluster property node-action-limit'],
  [
    /^PCMK_(panic_action|fail_fast)$/,
    'a node that must reset itself reboots, and a crashed daemon is restarted',
  ],
  [
    /^PCMK_(log|debug|trace|stderr|blackbox)/,
    'Holdfast logs to /var/log/holdfast and to the journal',
  ],
  [
    /^PCMK_(remote|authkey|tls|dh_|ca_|cert_|key_|crl_)/,
    'Holdfast does not support Pacemaker Remote',
  ],
  [
    /^(PCMK_|VALGRIND_|G_SLICE$|MALLOC_(PERTURB|CHECK)_$)/,
    'it applies only to the programs of Pacemaker',
  ],
  [/^OCF_/, 'the cluster sets these variables for each resource, so use a resource parameter'],
  [
    /^(NODE_OPTIONS|LD_PRELOAD|HOLDFAST)/,
    'it would affect holdfastd itself; if you still need it, add it to /etc/default/holdfast',
  ],
];

/** Returns undefined if the variable is carried over. */
export function whyNotCarried(program: string, name: string): string | undefined {
  if (program !== 'pacemaker') return `it applies only to ${program}`;
  return NOT_CARRIED.find(([pattern]) => pattern.test(name))?.[1];
}
