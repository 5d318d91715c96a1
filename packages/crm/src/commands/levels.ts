/** The levels of the shell. Each is loaded on demand, so that `crm status` does not have to load the others. */
import type { RootLevel, ShellLevelEntry } from '../core/lookup.ts';

export const SHELL_LEVELS: Readonly<Record<string, ShellLevelEntry>> = {
  configure: {
    aliases: ['cfg', 'cf'],
    help: 'Shows and changes the configuration; all changes take effect together when you run "commit".',
    load: async () => (await import('./configure/level.ts')).configureLevel,
  },
  resource: {
    aliases: ['rsc', 'res'],
    help: 'Starts, stops and moves resources, and shows where they run.',
    load: async () => (await import('./resource/level.ts')).resourceLevel,
  },
  node: {
    help: 'Manages standby, maintenance and node attributes.',
    load: async () => (await import('./node/level.ts')).nodeLevel,
  },
  cluster: {
    help: "Manages the cluster as a whole and this node's membership.",
    load: async () => (await import('./cluster/level.ts')).clusterLevel,
  },
  setup: {
    help: 'Sets up a service, a database, a virtual machine or Kubernetes.',
    load: async () => (await import('./setup/level.ts')).setupShellLevel,
  },
  postgres: {
    help: 'Restores or upgrades the database of a PostgreSQL pair.',
    load: async () => (await import('./postgres/level.ts')).postgresShellLevel,
  },
  vm: {
    help: 'Changes the virtual machines of "setup vm".',
    load: async () => (await import('./vm/level.ts')).vmShellLevel,
  },
  script: {
    help: 'Lists the recipes of "setup".',
    load: async () => (await import('./setup/level.ts')).scriptShellLevel,
  },
  corosync: {
    help: 'Manages the ring between the nodes and corosync.conf.',
    load: async () => (await import('./corosync/level.ts')).corosyncLevel,
  },
  quorum: {
    help: 'Manages votes and how the cluster behaves without quorum.',
    load: async () => (await import('./quorum/level.ts')).quorumLevel,
  },
  fence: {
    help: 'Shows fence devices and the fencing history, and runs drills.',
    load: async () => (await import('./fence/level.ts')).fenceShellLevel,
  },
  alert: {
    help: 'Tests the alerts that are defined with "configure alert".',
    load: async () => (await import('./alert.ts')).alertShellLevel,
  },
  site: {
    help: 'Grants and revokes the tickets of a cluster that is one of several sites.',
    load: async () => (await import('./site.ts')).siteShellLevel,
  },
  history: {
    help: "Shows the cluster's past decisions, with their causes and effects.",
    load: async () => (await import('./history/level.ts')).historyShellLevel,
  },
  web: {
    help: 'Manages the dashboard and its logins.',
    load: async () => (await import('./web/level.ts')).webShellLevel,
  },
  volume: {
    help: 'Shows, maintains and repairs DRBD-replicated disks.',
    load: async () => (await import('./volume/level.ts')).volumeShellLevel,
  },
  maintenance: {
    help: 'Puts the cluster or one resource into maintenance mode.',
    load: async () => (await import('./maintenance.ts')).maintenanceLevel,
  },
  cib: {
    help: 'Manages copies of the configuration for trying out changes.',
    load: async () => (await import('./cib/level.ts')).cibLevel,
  },
  ra: {
    help: 'Lists agents and shows their parameters.',
    load: async () => (await import('./ra/level.ts')).agentLevel,
  },
};

export async function loadRootLevel(): Promise<RootLevel> {
  return { ...(await import('./root.ts')).rootLevel, sublevels: SHELL_LEVELS };
}
