/** Collects what a comparison and a copy need to know about the resources. */
import { realpathSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { fail, ok, type Result, runsContainerEngine } from '@holdfast/base';
import { readClusterFromXml } from '@holdfast/crm-status';
import type { Methods, ServiceFile } from '@holdfast/ipc';
import { providedPath } from '@holdfast/runners';
import { instanceParameters, primitivesOf } from '@holdfast/status';
import { fetchCib } from '../../core/cib/change.ts';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';
import { type ClusterHostAccess, THIS_HOST } from '../cluster-hosts.ts';
import { hotStandbyReloadAdvice } from './reload-advice.ts';
import type { AfterCopy } from './requests.ts';
import { findSyntaxTest, type SyntaxTest } from './syntax-tests.ts';

export type ServiceFileList = Methods['resource.files']['result'];

export type ResourceTraits = {
  /** A container knows the owners of its files only by their numbers. */
  readonly isContainer?: boolean;
  readonly test?: SyntaxTest | undefined;
  /** For a hot standby, how to make its running instances use new files. */
  readonly reloadAdvice?: string | undefined;
  /** PostgreSQL's data directory. */
  readonly database?: string | undefined;
};

export type FileScope = {
  readonly files: readonly ServiceFile[];
  /** The mount points and links that the cluster provides, whether they exist on a node or not. */
  readonly mounts: readonly string[];
  readonly traits: ReadonlyMap<string, ResourceTraits>;
};

type Resource = Parameters<typeof providedPath>[0] & { readonly id: string };

export async function readServiceFiles(
  shell: CrmShell,
  resources?: readonly string[],
): Promise<Result<ServiceFileList, string>> {
  const list = await callDaemonFromShell(shell, 'resource.files', resources ? { resources } : {});
  return list.ok ? list : fail(list.fault.message);
}

/** The units are read on `source`. */
export async function readFileScope(
  shell: CrmShell,
  files: readonly ServiceFile[],
  source: ClusterHostAccess = THIS_HOST,
): Promise<Result<FileScope, string>> {
  const traits = new Map<string, ResourceTraits>();
  if (files.length === 0) return ok({ files, mounts: [], traits });
  const read = await fetchCib(shell);
  if (!read.ok) return fail(read.fault.message);
  const cluster = readClusterFromXml(read.value.cib, shell.io.now());
  const resources = cluster.resources.flatMap(primitivesOf).flatMap((part) => {
    const parameters = Object.fromEntries(instanceParameters(cluster, part, undefined));
    return part.agent === undefined ? [] : { id: part.xmlId, agent: part.agent, parameters };
  });
  for (const resource of resources) {
    const own = files.filter((each) => each.resource === resource.id);
    const reloadAdvice = hotStandbyReloadAdvice(cluster, resource.id);
    if (own.length > 0)
      traits.set(resource.id, { ...(await traitsOf(resource, own, source)), reloadAdvice });
  }
  const mounts = resources.flatMap((each) => providedPath(each) ?? []).flatMap(withRealPath);
  return ok({ files, mounts: [...new Set(mounts)], traits });
}

function withRealPath(path: string): readonly string[] {
  try {
    return [resolve(path), realpathSync(path)];
  } catch {
    return [resolve(path)];
  }
}

async function traitsOf(
  resource: Resource,
  files: readonly ServiceFile[],
  source: ClusterHostAccess,
): Promise<ResourceTraits> {
  const { agent, parameters } = resource;
  const words = (await commandOf(resource, source)).trim().split(/\s+/);
  const altered = files.find(({ path }) => basename(path) === 'postgresql.auto.conf');
  return {
    isContainer: agent.type === 'compose' || runsContainerEngine([agent.type, ...words]),
    test: findSyntaxTest(agent.type, words, parameters['configfile'] ?? parameters['conffile']),
    database: parameters['pgdata'] ?? (altered && dirname(altered.path)),
  };
}

async function commandOf(
  { agent, parameters }: Resource,
  source: ClusterHostAccess,
): Promise<string> {
  if (!['systemd', 'service'].includes(agent.class)) return parameters['command'] ?? '';
  const shown = await source.run(['systemctl', 'show', '-p', 'ExecStart', '--', agent.type]);
  return /argv\[\]=(.*?) ; /.exec(shown.ok ? shown.value.stdout.toString() : '')?.[1] ?? '';
}

/** Returns the tests and reloads of the resources that use these files. */
export function afterCopyOf(
  { traits }: FileScope,
  files: readonly { readonly users: readonly string[] }[],
): Required<AfterCopy> {
  const users = new Set(files.flatMap((each) => each.users));
  const concerned = [...users].flatMap((id) => traits.get(id) ?? []);
  return {
    tests: concerned.flatMap(({ test }) => test ?? []),
    databases: concerned.flatMap(({ database }) => database ?? []),
  };
}
