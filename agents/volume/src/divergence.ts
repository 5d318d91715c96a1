/**
 * Resolves a split brain if `resume-policy` is `always`. The promoted copy is kept; the other is saved and replaced.
 *
 * One node cannot tell a split brain from a connection that was closed by hand, so disconnected copies publish their
 * data generations in a private attribute.
 */
import { errorMessage, type Identity, readResumePolicy, resourceIdentity } from '@holdfast/agent';
import {
  compareGenerations,
  type DrbdGenerations,
  type DrbdResource,
  type DrbdStatus,
  isDrbdConnected,
  isDrbdDiskLost,
  readDrbdResourceGenerations,
} from '@holdfast/drbd';
import { runDrbdadm } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';
import { abandonSave, advanceSave } from './saved-copy.ts';

/** `role` is DRBD's role, or `Saved` once this copy is waiting to be replaced. */
type Report = { readonly role: string; readonly generations: readonly DrbdGenerations[] };

export type Divergence = {
  /** The copies have diverged and neither is promoted, so the cluster may choose this one. */
  readonly isCandidate?: boolean;
  /** The peer's copy is being kept, and this text says what happens to the local one. */
  readonly loss?: string;
};

const PRIVATE = { isPrivate: true } as const;

function attributeOf({ resource }: VolumeContext): string {
  return `volume-${resource}-report`;
}

/** Lets a connected copy skip all requests to the cluster. */
function published(context: VolumeContext): Identity<{ readonly role: string }> {
  return resourceIdentity(context, 'divergence');
}

async function publish(context: VolumeContext, { role, generations }: Report): Promise<void> {
  const volumes = generations.map(({ current, base, older }) =>
    [current, base, ...older].join(':'),
  );
  await published(context).remember({ role });
  await context.attributes.set(attributeOf(context), [role, ...volumes].join(' '), PRIVATE);
}

async function readPeerReport(context: VolumeContext): Promise<Report> {
  const reports = await context.attributes.getAll(attributeOf(context));
  const [, text = ''] = [...reports].find(([node]) => node !== context.node) ?? [];
  const [role = '', ...volumes] = text.split(' ');
  const generations = volumes.map((volume) => {
    const [current = '', base = '', ...older] = volume.split(':');
    return { current, base, older };
  });
  return { role, generations };
}

/** Must be called before a promotion or a stop, after which an earlier image may lack some of the data. */
export async function forgetDivergence(context: VolumeContext): Promise<void> {
  await abandonSave(context);
  if ((await published(context).recall()) === undefined) return;
  try {
    await context.attributes.remove(attributeOf(context), PRIVATE);
    await published(context).forget();
  } catch (cause) {
    context.log('warning', errorMessage(cause));
  }
}

export async function tendDivergence(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<Divergence> {
  const isApart = !isDrbdConnected(status) && resource.hosts.length === 2;
  // Without an attached disk, drbdadm would read the generations from a device that may hang.
  if (
    !isApart ||
    status.volumes.some(isDrbdDiskLost) ||
    (await readResumePolicy(context)) !== 'always'
  ) {
    await forgetDivergence(context);
    return {};
  }
  const own = {
    role: status.role,
    generations: await readDrbdResourceGenerations(context, resource),
  };
  const peer = await readPeerReport(context);
  const hasDiverged = compareGenerations(own.generations, peer.generations) === 'diverged';
  if (hasDiverged && own.role === 'Secondary' && peer.role === 'Primary')
    return giveWay(context, resource, status, own);
  if (own.role === 'Primary') await abandonSave(context);
  await publish(context, own);
  if (hasDiverged && peer.role === 'Saved' && isStandAlone(status))
    await mustRun(context, 'connect', resource);
  return { isCandidate: hasDiverged };
}

async function giveWay(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  own: Report,
): Promise<Divergence> {
  const isWaiting = (await published(context).recall())?.role === 'Saved' && !isStandAlone(status);
  // The resynchronization can begin at any moment now. It changes the generations, and an image of it would be corrupt.
  const pending = isWaiting ? undefined : await advanceSave(context, resource, own.generations);
  if (pending === undefined && !isWaiting) {
    if (!isStandAlone(status)) await mustRun(context, 'disconnect', resource);
    await mustRun(context, 'connect --discard-my-data', resource);
  }
  await publish(context, pending === undefined ? { ...own, role: 'Saved' } : own);
  const state = pending ?? 'it has been saved, and will be replaced';
  const loss = `${resource.name} on ${context.node} has writes that the promoted copy lacks; ${state}`;
  return { loss };
}

function isStandAlone({ peers }: DrbdStatus): boolean {
  return peers.some(({ connection }) => connection === 'StandAlone');
}

async function mustRun(...args: Parameters<typeof runDrbdadm>): Promise<void> {
  const failure = await runDrbdadm(...args);
  if (failure !== undefined) throw new Error(failure);
}
