/** Commands that cut and restore a machine's connections. */

/**
 * Returns a command that drops all traffic to and from `peer`, or only the traffic on DRBD's port if `peer` is
 * omitted.
 */
export function cutNetwork(peer?: string): string {
  const [source, target] =
    peer === undefined
      ? ['tcp dport 7788 drop; tcp sport 7788 drop', 'tcp dport 7788 drop; tcp sport 7788 drop']
      : [`ip saddr ${peer} drop`, `ip daddr ${peer} drop`];
  return `nft -f - <<'END'
table inet cut {
  chain in { type filter hook input priority 0; ${source}; }
  chain out { type filter hook output priority 0; ${target}; }
}
END`;
}

export const MEND_NETWORK = 'nft delete table inet cut';
