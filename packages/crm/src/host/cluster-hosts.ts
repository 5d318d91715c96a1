/**
 * Runs commands and accesses files on the hosts listed in corosync.conf, directly on the local host and over ssh on
 * the others.
 */
import { readFile } from 'node:fs/promises';
import {
  bracketIpv6,
  errorMessage,
  fail,
  isMissingFileError,
  ok,
  type Result,
  sameNodeName,
} from '@holdfast/base';
import { type CorosyncConf, findLocalConfNode, parseCorosyncConf } from '@holdfast/corosync-conf';
import type { SshConnection, SshOptions, SshTarget } from '@holdfast/remote';
import { corosyncConfShowCommand } from './corosync-file.ts';
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';
import { writeHostFile } from './replace-file.ts';
import { runHostProgramWithInput } from './run-program.ts';
import { sshOptionsForNode } from './ssh/peers.ts';

export type ClusterHost = {
  readonly name: string;
  /** The address of link 0. */
  readonly address: string;
  /** The addresses of all links. */
  readonly addresses?: readonly string[];
  readonly isLocal: boolean;
};

export type ClusterHostAccess = Pick<SshConnection, 'run' | 'readFile' | 'writeFile' | 'end'>;

/** The result of an action on one host. An error is a complete message. */
export type ClusterHostAnswer<Value> = {
  readonly host: ClusterHost;
  readonly answer: Result<Value, string>;
};

/** Returns the named nodes from corosync.conf, or all of them if `names` is empty. */
export async function findClusterHosts(
  shell: CrmShell,
  names: readonly string[] = [],
): Promise<Result<readonly ClusterHost[], string>> {
  const read = await corosyncConfShowCommand(shell);
  if (!read.ok) return read;
  const conf = parseCorosyncConf(read.value.text, read.value.path);
  if (!conf.ok) return fail(`cannot parse ${read.value.path}; see crm corosync verify`);
  const localId = await findLocalNodeId(shell, conf.value);
  const hosts = conf.value.nodes.map(({ id, name, addresses }) => ({
    name,
    address: addresses[0] ?? name,
    addresses,
    isLocal: id === localId,
  }));
  return selectClusterHosts(hosts, names);
}

/** Identifies this node by the host's name and addresses or, if they are ambiguous, through its daemon. */
async function findLocalNodeId(shell: CrmShell, conf: CorosyncConf): Promise<number | undefined> {
  const view = await shell.io.host?.([]);
  if (view === undefined) return undefined;
  const found = findLocalConfNode(conf, view);
  if (found.ok) return found.value.id;
  const status = await callDaemonFromShell(shell, 'cluster.status', {});
  return status.ok
    ? conf.nodes.find(({ name }) => sameNodeName(name, status.value.node))?.id
    : undefined;
}

/** Returns the named hosts, or all of them if `names` is empty. */
export function selectClusterHosts(
  hosts: readonly ClusterHost[],
  names: readonly string[],
): Result<readonly ClusterHost[], string> {
  for (const name of names) {
    const found = clusterHostNamed(hosts, name);
    if (!found.ok) return found;
  }
  const isNamed = (host: ClusterHost): boolean =>
    names.some((each) => sameNodeName(each, host.name));
  return ok(names.length === 0 ? hosts : hosts.filter(isNamed));
}

export function clusterHostNamed(
  hosts: readonly ClusterHost[],
  name: string,
): Result<ClusterHost, string> {
  const host = hosts.find((each) => sameNodeName(each.name, name));
  return host === undefined
    ? fail(`unknown node ${name}; known nodes: ${hosts.map((each) => each.name).join(', ')}`)
    : ok(host);
}

/** Runs `act` on all hosts in parallel and returns the results in host order. */
export function onClusterHosts<Value>(
  shell: CrmShell,
  hosts: readonly ClusterHost[],
  act: (access: ClusterHostAccess, host: ClusterHost) => Promise<Result<Value, string>>,
  options: SshOptions = {},
): Promise<readonly ClusterHostAnswer<Value>[]> {
  return Promise.all(
    hosts.map(async (host) => {
      const access = host.isLocal
        ? ok(THIS_HOST)
        : await connectToClusterHost(shell, host, options);
      if (!access.ok) return { host, answer: access };
      try {
        return { host, answer: await act(access.value, host) };
      } finally {
        access.value.end();
      }
    }),
  );
}

/** Logs in to another node with the recorded keys. `login` overrides the user and the port. */
export async function connectToClusterHost(
  shell: CrmShell,
  { name, address }: Omit<ClusterHost, 'isLocal'>,
  options: SshOptions,
  { user, port }: Partial<SshTarget> = {},
): Promise<Result<SshConnection, string>> {
  if (shell.io.connect === undefined) return fail(`${name} cannot be reached from here`);
  const host = (await shell.io.resolves(name)) ? name : address;
  const place = port === undefined ? host : `${bracketIpv6(host)}:${port}`;
  return shell.io.connect(user === undefined ? place : `${user}@${place}`, {
    ...sshOptionsForNode(shell.options.root, name),
    alias: name,
    ...options,
  });
}

export const THIS_HOST: ClusterHostAccess = {
  run: async ([file = '', ...words], { input = '', timeoutMs } = {}) => {
    const { code = -1, ...output } = await runHostProgramWithInput(file, words, input, timeoutMs);
    return ok({ code, ...output });
  },
  readFile: async (path) => {
    try {
      return ok(await readFile(path));
    } catch (cause) {
      if (isMissingFileError(cause)) return ok(undefined);
      return fail(errorMessage(cause));
    }
  },
  writeFile: async (path, content, mode = 0o600) => {
    try {
      await writeHostFile(path, content, { mode });
      return ok(undefined);
    } catch (cause) {
      return fail(errorMessage(cause));
    }
  },
  end: () => undefined,
};

/**
 * Runs crm, which is named holdfast-crm if crmsh is also installed. PATH is extended because sudo and ssh omit
 * /usr/sbin.
 */
const FIND_CRM = 'PATH="$PATH:/usr/sbin:/sbin"; exec "$(command -v holdfast-crm || echo crm)" "$@"';

/** Returns the command that runs `crm WORDS…` on another host. */
export function crmOnHost(words: readonly string[]): readonly string[] {
  return ['sh', '-c', FIND_CRM, 'sh', ...words];
}
