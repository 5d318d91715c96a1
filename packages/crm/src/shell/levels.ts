/** The levels of the shell. Each is loaded on demand, so that `crm status` does not have to load the others. */
import type { ShellCommand, ShellLevel } from '../levels/level.ts';

type ShellLevelEntry = {
  /** Abbreviations that scripts use. */
  readonly aliases?: readonly string[];
  /** A one-sentence description. */
  readonly help: string;
  readonly load: () => Promise<ShellLevel>;
};

export const SHELL_LEVELS: Readonly<Record<string, ShellLevelEntry>> = {
  configure: {
    aliases: ['cfg', 'cf'],
    help: 'Shows and changes the configuration; changes take effect together, with "commit".',
    load: async () => (await import('../levels/configure.ts')).configureLevel,
  },
  resource: {
    aliases: ['rsc', 'res'],
    help: 'Starts, stops and moves resources, and shows where they run.',
    load: async () => (await import('../levels/resource.ts')).resourceLevel,
  },
  node: {
    help: 'Manages standby, maintenance and node attributes.',
    load: async () => (await import('../levels/node.ts')).nodeLevel,
  },
  cluster: {
    help: "Manages the cluster as a whole and this node's membership.",
    load: async () => (await import('../levels/cluster.ts')).clusterLevel,
  },
  corosync: {
    help: 'Manages the ring between the nodes and corosync.conf.',
    load: async () => (await import('../levels/corosync.ts')).corosyncLevel,
  },
  quorum: {
    help: 'Manages votes and the behavior without quorum.',
    load: async () => (await import('../levels/quorum.ts')).quorumLevel,
  },
  fence: {
    help: 'Shows fence devices and the fencing history, and runs drills.',
    load: async () => (await import('../levels/fence.ts')).fenceShellLevel,
  },
  alert: {
    help: 'Tests the alerts that are defined with "configure alert".',
    load: async () => (await import('../levels/alert.ts')).alertShellLevel,
  },
  history: {
    help: 'Shows past decisions of the cluster, with their causes and effects.',
    load: async () => (await import('../levels/history.ts')).historyShellLevel,
  },
  volume: {
    help: 'Shows the status of DRBD-replicated disks and resolves a split brain.',
    load: async () => (await import('../levels/volume.ts')).volumeShellLevel,
  },
  maintenance: {
    help: 'Puts the cluster or one resource into maintenance mode.',
    load: async () => (await import('../levels/maintenance.ts')).maintenanceLevel,
  },
  cib: {
    help: 'Manages copies of the configuration for trying out changes.',
    load: async () => (await import('../levels/cib.ts')).cibLevel,
  },
  ra: {
    help: 'Lists agents and shows their parameters.',
    load: async () => (await import('../levels/ra.ts')).agentLevel,
  },
};

export async function loadRootLevel(): Promise<ShellLevel> {
  return (await import('../levels/root.ts')).rootLevel;
}

/** Returns the level with this name, alias or unique prefix, or undefined if there is none. */
export async function loadShellLevel(word: string): Promise<ShellLevel | undefined> {
  const byAlias = Object.keys(SHELL_LEVELS).find((name) =>
    SHELL_LEVELS[name]?.aliases?.includes(word),
  );
  const name = byAlias ?? uniquePrefix(word, Object.keys(SHELL_LEVELS));
  return name === undefined ? undefined : SHELL_LEVELS[name]?.load();
}

/** Finds a command by name, alias or unique prefix. */
export function findShellCommand(level: ShellLevel, word: string): ShellCommand | undefined {
  const known = level.commands.flatMap(({ names }) => names);
  const name = uniquePrefix(word.toLowerCase(), known);
  return level.commands.find(({ names }) => name !== undefined && names.includes(name));
}

/**
 * Returns the exact match or the only known word with this prefix, or undefined if there is none or the prefix is
 * ambiguous.
 */
function uniquePrefix(word: string, known: readonly string[]): string | undefined {
  if (known.includes(word)) return word;
  const [only, ...more] = word.length < 2 ? [] : known.filter((each) => each.startsWith(word));
  return more.length === 0 ? only : undefined;
}
