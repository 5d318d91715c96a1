/** Which levels the shell has. Each is loaded when somebody goes there: `crm status` must not wait for the rest. */
import type { ShellCommand, ShellLevel } from '../levels/level.ts';

type ShellLevelEntry = {
  /** Short words that scripts use for it. */
  readonly aliases?: readonly string[];
  /** What it is for, in one sentence. */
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
    help: 'Starts, stops and moves resources, and tells where they run.',
    load: async () => (await import('../levels/resource.ts')).resourceLevel,
  },
  node: {
    help: 'Standby, maintenance and attributes of nodes.',
    load: async () => (await import('../levels/node.ts')).nodeLevel,
  },
  cluster: {
    help: 'The cluster as a whole, and this node in it.',
    load: async () => (await import('../levels/cluster.ts')).clusterLevel,
  },
  corosync: {
    help: 'The ring between the nodes, and its file corosync.conf.',
    load: async () => (await import('../levels/corosync.ts')).corosyncLevel,
  },
  quorum: {
    help: 'Votes, and what is done without enough of them.',
    load: async () => (await import('../levels/quorum.ts')).quorumLevel,
  },
  fence: {
    help: 'Fence devices: what they can do, what they did, and drills.',
    load: async () => (await import('../levels/fence.ts')).fenceShellLevel,
  },
  alert: {
    help: 'Tests the alerts that are defined with "configure alert".',
    load: async () => (await import('../levels/alert.ts')).alertShellLevel,
  },
  history: {
    help: 'What the cluster decided, what led to it, and what it caused.',
    load: async () => (await import('../levels/history.ts')).historyShellLevel,
  },
  volume: {
    help: 'Disks that DRBD replicates: how their copies are, and the end of a split brain.',
    load: async () => (await import('../levels/volume.ts')).volumeShellLevel,
  },
  maintenance: {
    help: 'The cluster, or one resource, is left alone while somebody works on it.',
    load: async () => (await import('../levels/maintenance.ts')).maintenanceLevel,
  },
  cib: {
    help: 'Copies of the configuration, to try changes on.',
    load: async () => (await import('../levels/cib.ts')).cibLevel,
  },
  ra: {
    help: 'Agents: which there are, and their parameters.',
    load: async () => (await import('../levels/ra.ts')).agentLevel,
  },
};

export async function loadRootLevel(): Promise<ShellLevel> {
  return (await import('../levels/root.ts')).rootLevel;
}

/** The level of this name, or undefined. */
export async function loadShellLevel(word: string): Promise<ShellLevel | undefined> {
  const byAlias = Object.keys(SHELL_LEVELS).find((name) =>
    SHELL_LEVELS[name]?.aliases?.includes(word),
  );
  const name = byAlias ?? uniquePrefix(word, Object.keys(SHELL_LEVELS));
  return name === undefined ? undefined : SHELL_LEVELS[name]?.load();
}

/** By one of its names, or the beginning that only one of them has. */
export function findShellCommand(level: ShellLevel, word: string): ShellCommand | undefined {
  const known = level.commands.flatMap(({ names }) => names);
  const name = uniquePrefix(word.toLowerCase(), known);
  return level.commands.find(({ names }) => name !== undefined && names.includes(name));
}

/** The one known word that begins so; never a guess between two. */
function uniquePrefix(word: string, known: readonly string[]): string | undefined {
  if (known.includes(word)) return word;
  const [only, ...more] = word.length < 2 ? [] : known.filter((each) => each.startsWith(word));
  return more.length === 0 ? only : undefined;
}
