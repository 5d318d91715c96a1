/** Finds the engine, the files and the name of the project that `--compose` means, and the node to take it from. */
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { ComposeEngine, ComposeSettings } from '@holdfast/compose';
import {
  type NodePair,
  onBothNodes,
  probeNode,
  type RecipeNode,
  startingWith,
} from '../../change/nodes.ts';
import type { ApplicationContext } from '../common/application.ts';
import {
  configFilesOf,
  type Container,
  containersOf,
  type EngineFacts,
  identifyProject,
  isUsersContainer,
  type Volume,
} from './existing.ts';
import { inspectAll, runnerOn } from './host.ts';

export type Discovery = {
  /** The node whose files and images are used comes first. */
  readonly nodes: NodePair;
  readonly hosts: readonly HostFacts[];
  /** The project name is empty if Compose has to choose it. */
  readonly settings: Omit<ComposeSettings, 'volumeDirectory'>;
};

type HostFacts = EngineFacts & {
  readonly host: RecipeNode;
  readonly hasFile: boolean;
  /** The containers that were created from the file. */
  readonly created: readonly Container[];
};

export async function discoverProject({
  nodes,
  answers,
}: ApplicationContext): Promise<Result<Discovery, string>> {
  const { compose: file = '', project: wanted = '' } = answers;
  const engine = answers.engine ?? (await detectEngine(nodes[0]));
  const hosts = await onBothNodes(nodes, (node) => inspectHost(node, engine, file));
  if (!hosts.ok) return hosts;
  const started = identifyProject(
    hosts.value.flatMap(({ created }) => created),
    file,
    wanted,
  );
  if (!started.ok) return started;
  const { project = wanted, files } = started.value ?? {};
  const preferences: readonly ((facts: HostFacts) => boolean)[] = [
    ({ node }) => node === answers.copyFrom,
    ({ created }) => containersOf(created, project).some(({ State }) => State.Running),
    ({ created }) => containersOf(created, project).length > 0,
    ({ host }) => host.isLocal,
  ];
  const [source] = preferences.reduce<readonly HostFacts[]>(
    (left, isPreferred) => (left.some(isPreferred) ? left.filter(isPreferred) : left),
    hosts.value.filter(({ hasFile }) => hasFile),
  );
  if (source === undefined)
    return fail(
      `--compose ${file}: neither node has this file; specify the project's Compose file`,
    );
  return ok({
    nodes: startingWith(nodes, source.node),
    hosts: hosts.value,
    settings: {
      engine,
      project,
      files: files ?? [file, ...(await findOverride(source.host, file))],
      local: answers.local ?? [],
    },
  });
}

/** Returns the file that Compose would add by itself if it were run without `--file`. */
export async function findOverride(node: RecipeNode, file: string): Promise<readonly string[]> {
  if (!/\/(docker-)?compose\.ya?ml$/.test(file)) return [];
  const paths = ['compose', 'docker-compose'].flatMap((stem) =>
    ['yml', 'yaml'].map((ending) => posix.join(file, '..', `${stem}.override.${ending}`)),
  );
  const found = await probeNode(
    node,
    'for path; do [ ! -f "$path" ] || printf "file=%s\\n" "$path"; done',
    paths,
  );
  return found.ok ? found.value.all('file').slice(0, 1) : [];
}

async function detectEngine(node: RecipeNode): Promise<ComposeEngine> {
  const onlyPodman = await runnerOn(node)([
    'sh',
    '-c',
    '! command -v dockerd && command -v podman',
  ]);
  return onlyPodman.ok ? 'podman' : 'docker';
}

async function inspectHost(
  host: RecipeNode,
  engine: ComposeEngine,
  file: string,
): Promise<Result<HostFacts, string>> {
  const containers = await inspectAll<Container>(host, engine, 'container');
  if (!containers.ok) return containers;
  const volumes = await inspectAll<Volume>(host, engine, 'volume');
  if (!volumes.ok) return volumes;
  const script =
    'for path; do if [ -f "$1" ] && [ "$path" -ef "$1" ]; then printf "same=%s\\n" "$path"; fi; done';
  const probe = await probeNode(host, script, [
    file,
    ...new Set(containers.value.flatMap(configFilesOf)),
  ]);
  if (!probe.ok) return probe;
  const same = probe.value.all('same');
  return ok({
    ...{ host, node: host.name, containers: containers.value, volumes: volumes.value },
    hasFile: same.length > 0,
    created: containers.value
      .filter(isUsersContainer)
      .filter((each) => configFilesOf(each).some((path) => same.includes(path))),
  });
}
