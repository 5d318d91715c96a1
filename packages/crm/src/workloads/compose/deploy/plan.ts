/** Compares the files and images on the local node with the deployed version. */
import { fail, ok, type Result } from '@holdfast/base';
import type { ComposeProject } from '@holdfast/compose';
import { onBothNodes } from '../../../change/nodes.ts';
import type { DataLoss } from '../../../change/plan.ts';
import type { Planned } from '../../common/application.ts';
import { type Container, containersOf } from '../existing.ts';
import {
  type Checksums,
  findMissingNeeds,
  inspectAll,
  readChecksums,
  readProject,
} from '../host.ts';
import { findUnmetRequirements } from '../node-ties.ts';
import { readDigests, retainImagesSteps } from '../retained-images.ts';
import {
  newVersion,
  readCurrentVersion,
  type StoredVersion,
  storePath,
  storeSteps,
  type Version,
} from '../versions.ts';
import { unusedOverrideWarnings } from '../plan.ts';
import type { Target } from './resource.ts';
import type { HostStep } from '../../common/plan.ts';
import type { ImagesStep } from '../images.ts';

export type DeployPlan = {
  readonly project: ComposeProject;
  readonly version: Version;
  /** Undefined if no rollback is possible. */
  readonly previous: Version | undefined;
  readonly changes: readonly string[];
  /** Whether the other node already has these files and images. */
  readonly isPeerCurrent: boolean;
  /** Steps that store both versions on both nodes, without affecting the installed one. */
  readonly steps: readonly (HostStep | ImagesStep)[];
  readonly losses: readonly DataLoss[];
  readonly warnings: readonly string[];
};

export async function planDeploy(
  target: Target,
  replacement: string | undefined,
): Planned<DeployPlan> {
  const { nodes, settings } = target;
  const read = await readProject(nodes[0], settings, replacement);
  if (!read.ok) return read;
  const project = read.value;
  const needs = await Promise.all(nodes.map((node) => findMissingNeeds(node, settings, project)));
  if (needs.flat().length > 0) return fail(needs.flat());
  const current = await readCurrentVersion(nodes, settings);
  if (!current.ok) return fail([current.fault]);
  const version = newVersion(project);
  const retain = await retainImagesSteps(nodes, settings, version);
  if (!retain.ok) return fail([retain.fault]);
  const compared = await compareWithDeployed(target, project, current.value, replacement);
  if (!compared.ok) return fail([compared.fault]);
  const rollback = await planRollback(target, current.value);
  const storage = findStorageChanges(current.value?.mounts ?? [], version.mounts);
  const steps = [
    ...storeSteps(nodes, settings, { project, version, replacement }),
    ...retain.value,
    ...rollback.steps,
  ];
  return ok({
    ...compared.value,
    ...{ project, version, previous: rollback.previous },
    steps: [...new Map(steps.map((step) => [JSON.stringify(step), step])).values()],
    losses: [...compared.value.losses, ...storage.losses, ...rollback.losses],
    warnings: [
      ...storage.warnings,
      ...project.caveats,
      ...(await findUnmetRequirements(nodes, project)),
      ...(await unusedOverrideWarnings(nodes[0], settings)),
    ],
  });
}

export async function compareWithDeployed(
  { nodes, settings }: Pick<Target, 'nodes' | 'settings'>,
  { files, images }: ComposeProject,
  current: StoredVersion | undefined,
  replacement: string | undefined,
): Promise<Result<Pick<DeployPlan, 'changes' | 'losses' | 'isPeerCurrent'>, string>> {
  const sourceOf = (path: string): string =>
    path === settings.files[0] ? (replacement ?? path) : path;
  const sums = await onBothNodes(nodes, (node) =>
    readChecksums(node, node === nodes[0] ? files.map(sourceOf) : files),
  );
  if (!sums.ok) return sums;
  const [here, there] = sums.value;
  const [, peer] = nodes;
  const digests = await readDigests(
    peer,
    settings,
    images.map(({ name }) => name),
  );
  if (!digests.ok) return digests;
  const wanted = contents(
    new Map(files.map((path) => [path, here.get(sourceOf(path)) ?? ''])),
    images,
  );
  const deployed = contents(current?.checksums ?? new Map(), current?.images ?? []);
  const edited = [...there, ...digests.value]
    .filter(([name, sum]) => sum !== wanted.get(name) && sum !== deployed.get(name))
    .map(([name]) => name);
  const loss = {
    description: `${peer.name} has its own changes to ${edited.join(', ')}, which would be replaced; to deploy them, run the command there`,
    token: `${peer.name}:changes`,
  };
  return ok({
    changes: [...new Set([...wanted.keys(), ...deployed.keys()])]
      .filter((name) => wanted.get(name) !== deployed.get(name))
      .map(
        (name) =>
          `${!deployed.has(name) ? 'added' : wanted.has(name) ? 'changed' : 'removed'}: ${name}`,
      ),
    isPeerCurrent: [...wanted].every(
      ([name, sum]) => (there.get(name) ?? digests.value.get(name)) === sum,
    ),
    losses: edited.length === 0 ? [] : [loss],
  });
}

function contents(files: Checksums, images: Version['images']): Checksums {
  return new Map([...files, ...images.map(({ name, digest = '' }) => [name, digest] as const)]);
}

/** A node may have been replaced, or its images pruned, since the last deployment. */
async function planRollback(
  { nodes, settings }: Target,
  current: StoredVersion | undefined,
): Promise<Pick<DeployPlan, 'previous' | 'steps' | 'losses'>> {
  const lists = await Promise.all(
    nodes.map((node) => inspectAll<Container>(node, settings.engine, 'container')),
  );
  const used = containersOf(
    lists.flatMap((list) => (list.ok ? list.value : [])),
    settings.project,
  ).map(({ Image }) => Image);
  const retain = current && (await retainImagesSteps(nodes, settings, current, used));
  if (current !== undefined && retain?.ok === true) {
    const copy = {
      kind: 'copy',
      node: current.node,
      path: storePath(settings, current.id),
      files: [],
    } as const;
    return { previous: current, steps: [copy, ...retain.value], losses: [] };
  }
  const reason = retain?.ok === false ? retain.fault : 'no earlier version is recorded';
  return {
    previous: undefined,
    steps: [],
    losses: [
      {
        description: `this deployment cannot be rolled back: ${reason}`,
        token: 'previous-version',
      },
    ],
  };
}

/** An application whose volume was renamed starts with an empty one, and usually passes its checks. */
export function findStorageChanges(
  before: Version['mounts'],
  after: Version['mounts'],
): Pick<DeployPlan, 'losses' | 'warnings'> {
  const isIn = (mounts: Version['mounts'], place: string): boolean =>
    mounts.some((each) => each.place === place);
  const changes = before.map((old) => {
    const candidates = after.filter(({ target }) => target === old.target);
    const next =
      candidates.find(({ service }) => service === old.service) ??
      candidates.find(({ place }) => !isIn(after, old.place) && !isIn(before, place));
    return { ...old, next };
  });
  const unused = changes.filter(({ next, place }) => next === undefined && !isIn(after, place));
  return {
    losses: changes.flatMap(({ place, target, next }) =>
      next === undefined || next.place === place
        ? []
        : {
            description: `${next.service} would find ${target} in ${next.place} instead of ${place}, and the data is not moved`,
            token: `${next.service}:${target}`,
          },
    ),
    warnings: [
      ...new Set(
        unused.map(({ place }) => `the new version does not use ${place}; its data is kept`),
      ),
    ],
  };
}
