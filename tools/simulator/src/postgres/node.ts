/** The part of a host that PostgreSQL uses: its files, its processes and the disk of its data. */
import type { Prng } from '@holdfast/base';
import type { Host, World } from '@holdfast/world';
import { Cibadmin } from '../agents/cibadmin.ts';
import type { PostgresDesign } from '../scenario/postgres.ts';
import { DATA, type Data, historyText, type WalRecord } from './data.ts';
import { dataFiles, hostFiles } from './installation.ts';

export const DISK_CONDITIONS = ['low', 'full', 'read-only', 'broken', 'hung'] as const;

export type Process = {
  readonly name: string;
  readonly words: readonly string[];
  /** Whether the process belongs to an unrelated server, whose directory is `OTHER_DATA`. */
  readonly isUnrelated?: boolean;
  readonly onSignal: (signal: string) => void;
};

/** What all nodes of a database share. */
export type SiteOf<Server> = {
  readonly world: World;
  readonly resource: string;
  readonly design: PostgresDesign;
  readonly nodes: readonly NodeOf<Server>[];
  /** The timelines in the WAL archive. */
  readonly archived: Set<number>;
  /** With `hung`, `restore_command` does not finish, and with `full`, `archive_command` fails. */
  archiveFault: string | undefined;
  readonly subscriber:
    | { isConnected: boolean; received: WalRecord | undefined; isAheadOf(server: Server): boolean }
    | undefined;
  readonly nextSerial: () => number;
  readonly onPrimary: (node: NodeOf<Server>) => void;
  readonly onReload: (node: NodeOf<Server>) => void;
  readonly onCommit: (node: NodeOf<Server>, record: WalRecord) => void;
  /** Called before a job overwrites the node's data with a copy of `source`. */
  readonly onOverwrite: (node: NodeOf<Server>, source: Data) => void;
};

const HISTORY_FILE = /^\/srv\/db\/pg_wal\/([0-9A-F]{8})\.history$/;

export class NodeOf<Server> {
  readonly site: SiteOf<Server>;
  readonly host: Host;
  readonly random: Prng;
  readonly cibadmin: Cibadmin;
  readonly files = new Map<string, string>();
  readonly processes = new Map<number, Process>();
  /** The copies in `PGDATA.saved`, by the name of their directory. */
  readonly saved = new Map<string, Data>();
  data: Data | undefined;
  server: Server | undefined;
  disk: (typeof DISK_CONDITIONS)[number] | undefined;
  /** The last time at which the disk was seen to reject writes. */
  unwritableAtMs = -Infinity;
  /** The value in postgresql.conf. */
  maxConnections = 100;
  /** Whether postgresql.conf has an error, so that no server starts. */
  isMisconfigured = false;
  /** The `application_name` of a client that streams WAL from this node, but is not a node. */
  guest: string | undefined;
  #lastPid = 100;

  constructor(site: SiteOf<Server>, host: Host) {
    this.site = site;
    this.host = host;
    this.random = site.world.random(`postgres ${host.name}`);
    this.cibadmin = new Cibadmin(site.world, host, { OCF_RESOURCE_INSTANCE: site.resource });
    for (const [path, text] of Object.entries(hostFiles(site.design))) this.files.set(path, text);
    site.world.on('powered-off', ({ node }) => {
      if (node !== host.name) return;
      this.server = undefined;
      this.processes.clear();
      this.removeFiles('/run/');
    });
  }

  canWrite(): boolean {
    return this.disk === undefined || this.disk === 'low';
  }

  read(path: string): string | undefined {
    const timeline = HISTORY_FILE.exec(path)?.[1];
    const own = timeline && this.data && historyText(this.data, Number.parseInt(timeline, 16));
    return own ?? this.files.get(path);
  }

  has(name: string): boolean {
    return this.files.has(`${DATA}/${name}`);
  }

  list(directory: string): readonly string[] {
    const below = [...this.files.keys()].filter((path) => path.startsWith(`${directory}/`));
    return [...new Set(below.map((path) => path.slice(directory.length + 1).replace(/\/.*/, '')))];
  }

  /** Returns the server, its remaining backends and the agent's jobs. */
  ownProcesses(): readonly Process[] {
    return [...this.processes.values()].filter(({ isUnrelated }) => isUnrelated !== true);
  }

  removeFiles(prefix: string): void {
    for (const path of this.files.keys()) if (path.startsWith(prefix)) this.files.delete(path);
  }

  /** Replaces the data directory, or removes it. The files beside it remain. */
  install(data: Data | undefined, extras: Readonly<Record<string, string>> = {}): void {
    this.removeFiles(`${DATA}/`);
    this.data = data;
    if (data === undefined) return;
    const { design } = this.site;
    const files = {
      PG_VERSION: `${data.version ?? design.version}\n`,
      ...dataFiles(design),
      ...extras,
    };
    for (const [name, text] of Object.entries(files)) this.files.set(`${DATA}/${name}`, text);
  }

  newPid(): number {
    this.#lastPid += 1;
    return this.#lastPid;
  }

  spawn(process: Process): number {
    const pid = this.newPid();
    this.processes.set(pid, process);
    return pid;
  }

  /** Returns the node that has this address or connection string. */
  peerAt(connection: string): NodeOf<Server> | undefined {
    const address = /\bhost=([\d.]+)/.exec(connection)?.[1];
    return this.site.nodes.find((_, index) => addressOf(index) === address);
  }
}

export function addressOf(index: number): string {
  return `192.0.2.${index + 1}`;
}
