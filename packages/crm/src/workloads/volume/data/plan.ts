/** Plans how the files that a service already has reach its replicated volume. No original is ever deleted. */
import { fail, ok, ownValue, type Result, shellLine } from '@holdfast/base';
import { type NodePair, onBothNodes, startingWith } from '../../../change/nodes.ts';
import { backupStamp, type RecipeStep } from '../../common/plan.ts';
import {
  findDestinationErrors,
  findHostNamedErrors,
  findOriginalErrors,
  findPeerErrors,
  findRenamedErrors,
  newVolumeSpace,
} from './checks.ts';
import {
  hasFiles,
  inspectData,
  inspectVolumeSpace,
  isMountPoint,
  type NodeData,
  type Original,
} from './inspect.ts';
import { chooseSource, describeData } from './source.ts';
import { boundCopies } from '../directories.ts';
import {
  copyToMountedStep,
  createStep,
  keepOriginalStep,
  keptPath,
  linkStep,
  protectStep,
} from './steps.ts';
import type { DataCopy } from '../../common/application.ts';

export type DataTarget =
  | { readonly kind: 'new'; readonly sizeBytes: number }
  /** The disk already has the data, so nothing is copied. */
  | { readonly kind: 'kept' }
  /** The volume belongs to another resource, and is mounted on `node`. */
  | { readonly kind: 'mounted'; readonly node: string };

export type DataRequest = {
  readonly nodes: NodePair;
  readonly directory: string;
  /** The directories that are bind-mounted from the volume. */
  readonly bound?: readonly string[];
  readonly copyFrom: string | undefined;
  readonly application: {
    readonly copies: Readonly<Record<string, readonly DataCopy[]>>;
    readonly owner?: string;
    readonly activeOn: readonly string[];
    readonly release: readonly RecipeStep[];
  };
  readonly target: DataTarget;
  /** The paths whose names may contain that of a node. */
  readonly local?: readonly string[] | undefined;
  /** Set for containers, whose users, symbolic links and host names do not depend on the host. */
  readonly isContainerized?: boolean;
};

export type DataPlan = {
  /** The node whose files are copied, or undefined if there are none. */
  readonly source: string | undefined;
  /** The copies that the first synchronization makes. */
  readonly copies: readonly DataCopy[];
  /** Replaces the application's steps of this name. */
  readonly release: readonly RecipeStep[];
  /** The steps that directly precede the configuration. */
  readonly steps: readonly RecipeStep[];
  readonly warnings: readonly string[];
  readonly summary: readonly string[];
};

type Planned = Result<DataPlan, readonly string[]>;
type DataPair = readonly [NodeData, NodeData];

export async function planData(request: DataRequest): Promise<Planned> {
  const { application, target, copyFrom } = request;
  const found = await inspectNodes(request);
  if (!found.ok) return found;
  const pair = found.value;
  const errors = pair.flatMap((data) =>
    target.kind === 'kept'
      ? findUnusedFiles(data)
      : findOriginalErrors(data, application.activeOn.includes(data.node.name)),
  );
  if (errors.length > 0) return fail(errors);
  if (target.kind === 'kept') return ok(planWithoutCopy(request));
  const source = await chooseSource(pair, { copyFrom, activeOn: application.activeOn });
  if (!source.ok) return fail([source.fault]);
  if (source.value.originals.length === 0) return ok(planWithoutCopy(request));
  const ordered: DataPair = source.value === pair[0] ? pair : [pair[1], pair[0]];
  const named =
    request.isContainerized === true ? [] : await findHostNamedErrors(ordered, request.local ?? []);
  if (named.length > 0) return fail(named);
  return target.kind === 'new'
    ? planNewVolume(request, ordered, target.sizeBytes)
    : planMountedVolume(request, ordered, target.node);
}

async function inspectNodes({
  nodes,
  directory,
  bound = [],
  application,
  target,
  copyFrom,
}: DataRequest): Promise<Result<DataPair, readonly string[]>> {
  const first =
    target.kind === 'mounted' ? target.node : nodes.find(({ isLocal }) => isLocal)?.name;
  const found = await onBothNodes(startingWith(nodes, first ?? ''), (node) =>
    inspectData(node, directory, [
      ...(target.kind === 'mounted' ? [] : [{ from: directory, to: '.' }]),
      ...boundCopies({ bound }),
      ...(ownValue(application.copies, node.name) ?? []),
    ]),
  );
  if (!found.ok) return fail([found.fault]);
  const [one, other] = found.value;
  const isOnVolume = ({ to }: Original): boolean =>
    target.kind === 'kept' ||
    one.originals.some((each) => each.to === to && each.isDestinationUsed);
  const renamed = found.value
    .filter(({ node }) => copyFrom === undefined || copyFrom === node.name)
    .flatMap(({ node, originals }) =>
      findRenamedErrors({ node, originals: originals.filter((each) => !isOnVolume(each)) }),
    );
  if (renamed.length > 0) return fail(renamed);
  // An empty directory of the application is copied for its owner, and because it may get files before the stop.
  // The source of a bind mount must exist on the volume, even if the original is missing.
  const matters = (each: Original): boolean =>
    hasFiles(each)
      ? !(each.isReplaced && isOnVolume(each))
      : (each.content !== 'missing' || each.isBound === true) &&
        !isMountPoint(each) &&
        !isOnVolume(each);
  const select = (data: NodeData): NodeData => ({
    ...data,
    originals: data.originals.filter(matters),
  });
  return ok([select(one), select(other)]);
}

function findUnusedFiles({ node, originals }: NodeData): readonly string[] {
  return originals
    .filter(({ mounts, from }) => !mounts.includes(from))
    .map(
      ({ from }) =>
        `${node.name}: ${from} contains files that would be replaced by those on the kept disk; move them away, or copy them to a blank disk with --data new`,
    );
}

function planWithoutCopy(request: DataRequest): DataPlan {
  const { nodes, directory, bound = [], application, target } = request;
  const plan = { source: undefined, copies: [], release: application.release, warnings: [] };
  const paths = target.kind === 'mounted' ? [] : [directory, ...bound];
  const steps = nodes.flatMap(({ name }) => paths.map((path) => protectStep(name, path)));
  return { ...plan, steps, summary: [] };
}

async function planNewVolume(
  request: DataRequest,
  pair: DataPair,
  sizeBytes: number,
): Promise<Planned> {
  const { nodes, directory, bound = [], application } = request;
  const [source, peer] = pair;
  const errors = [
    ...findDestinationErrors(source, directory, newVolumeSpace(sizeBytes)),
    ...(request.isContainerized === true ? [] : await findPeerErrors(source, peer.node)),
  ];
  if (errors.length > 0) return fail(errors);
  const plan = planTakeover(request, pair, backupStamp());
  const protection = nodes.flatMap(({ name }) =>
    [directory, ...bound].map((path) => ({
      ...protectStep(name, path),
      keptNote: `${name}: ${path} stays unwritable, so that the service cannot start without its data; to use the directory again, run ${shellLine('chattr', '-i', path)}`,
    })),
  );
  const creation = pair.flatMap(({ node, originals }) =>
    originals
      .filter(({ content }) => content === 'missing')
      .map(({ from }) => createStep(node.name, from, application.owner ?? '0:0')),
  );
  return ok({
    ...plan,
    release: [...plan.release, ...creation],
    copies: source.originals.map(({ from, to }) => ({ from, to })),
    steps: [...plan.steps, ...protection],
  });
}

async function planMountedVolume(
  request: DataRequest,
  pair: DataPair,
  node: string,
): Promise<Planned> {
  const { directory } = request;
  const [source] = pair;
  if (source.node.name !== node)
    return fail([
      `the existing files are on ${source.node.name}, but ${directory} is mounted on ${node}; move the volume to ${source.node.name} with crm resource move`,
    ]);
  const space = await inspectVolumeSpace(source.node, directory);
  if (!space.ok) return fail([space.fault]);
  const errors = findDestinationErrors(source, directory, space.value);
  if (errors.length > 0) return fail(errors);
  const stamp = backupStamp();
  const plan = planTakeover(request, pair, stamp);
  const volume = { directory, device: space.value.device };
  const copies = source.originals.map((each) => copyToMountedStep({ node, stamp }, each, volume));
  return ok({ ...plan, steps: [...copies, ...plan.steps] });
}

function planTakeover(request: DataRequest, [source, peer]: DataPair, stamp: string): DataPlan {
  const keep = ({ node, originals }: NodeData): readonly RecipeStep[] =>
    originals.map((each) =>
      keepOriginalStep({ node: node.name, stamp }, each, node === source.node),
    );
  const kept = ({ node, originals }: NodeData, what: string): readonly string[] =>
    originals
      .filter(hasFiles)
      .map((each) => `${node.name} keeps ${what} in ${keptPath(each, stamp)}.`);
  const links = source.originals
    .filter(({ leavesLink }) => leavesLink === true)
    .flatMap((each) => request.nodes.map(({ name }) => linkStep(name, each, request.directory)));
  return {
    source: source.node.name,
    copies: [],
    release: request.application.release.map(withoutRestart),
    steps: [...keep(peer), ...keep(source), ...links],
    warnings: takeoverWarnings([source, peer]),
    summary: [
      ...kept(source, 'the original of the copied files'),
      ...kept(peer, 'its own files, which were not copied,'),
      ...planWithoutCopy(request).summary,
    ],
  };
}

function takeoverWarnings([source, peer]: DataPair): readonly string[] {
  return [
    ...(source.originals.some(hasFiles)
      ? [
          `${describeData(source)} will be copied to the volume; the service is down during the copy`,
        ]
      : []),
    ...(peer.originals.some(hasFiles)
      ? [
          `${describeData(peer)} will be kept, but not used; if that is your data, use --copy-from ${peer.node.name}`,
        ]
      : []),
    ...source.originals
      .filter(({ isReplaced }) => isReplaced)
      .map(
        ({ from }) =>
          `${source.node.name}: ${from} has not changed since an earlier setup replaced it with a volume, which may have newer files`,
      ),
  ];
}

/** Once clients may have written to the volume, a rollback must not start the service on its old files. */
function withoutRestart(step: RecipeStep): RecipeStep {
  if (step.kind !== 'commands') return step;
  const keptNote = `${step.node}: the service stays stopped, because its data is on the volume; when its files are back in place, run ${step.undo.join('; ')}`;
  return { keptNote, ...step };
}
