/** Exchanges the condition of the backing disks through private attributes. Nodes with healthy disks publish nothing. */
import { errorMessage, resourceIdentity } from '@holdfast/agent';
import type { DrbdDiskTest, DrbdFailedDisk } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

/** A primary publishes `waiting` to have its peer test its disk and publish the result. */
type DiskCondition = 'failed' | 'waiting' | DrbdDiskTest;

export type DiskReport = {
  readonly condition: DiskCondition;
  /** The disk has failed while the peer had a good copy. */
  readonly isSuperseded?: boolean;
};

/** Ordered by precedence, in case there are several peers. */
const CONDITIONS: readonly DiskCondition[] = ['waiting', 'working', 'stalled', 'failed'];
const PRIVATE = { isPrivate: true } as const;

function conditionAttribute({ resource }: VolumeContext): string {
  return `volume-${resource}-disk`;
}

function supersededAttribute(context: VolumeContext): string {
  return `${conditionAttribute(context)}-superseded`;
}

export function failedDiskReport(record: DrbdFailedDisk | undefined): DiskReport {
  return { condition: 'failed', isSuperseded: record?.isSuperseded === true };
}

/**
 * An error is only logged, because the next monitor publishes the report again.
 *
 * A missing `superseded` attribute only delays a promotion, but a stale one could allow that of an older copy. It is
 * therefore set last and removed first, so that it never accompanies the condition of a later failure.
 */
export async function publishDiskReport(
  context: VolumeContext,
  report: DiskReport | undefined,
): Promise<void> {
  const { attributes } = context;
  const published = resourceIdentity<{ readonly report: DiskCondition }>(context, 'disk-report');
  try {
    if (report === undefined && (await published.recall()) === undefined) return;
    if (report?.isSuperseded !== true)
      await attributes.remove(supersededAttribute(context), PRIVATE);
    if (report === undefined) {
      await attributes.remove(conditionAttribute(context), PRIVATE);
      await published.forget();
      return;
    }
    await published.remember({ report: report.condition });
    await attributes.set(conditionAttribute(context), report.condition, PRIVATE);
    if (report.isSuperseded === true)
      await attributes.set(supersededAttribute(context), 'true', PRIVATE);
  } catch (cause) {
    context.log('warning', errorMessage(cause));
  }
}

/** Returns undefined if the peer has published nothing, or if the cluster does not respond. */
export async function readPeerDiskCondition(
  context: VolumeContext,
): Promise<DiskCondition | undefined> {
  const conditions = await readPeerValues(context, conditionAttribute(context));
  return CONDITIONS.find((each) => conditions.includes(each));
}

/** Returns true if the only peer reports that its disk has failed while this node had a good copy. */
export async function isPeerDiskSuperseded(context: VolumeContext): Promise<boolean> {
  if ((await readPeerDiskCondition(context)) !== 'failed') return false;
  return (await readPeerValues(context, supersededAttribute(context))).includes('true');
}

async function readPeerValues(context: VolumeContext, name: string): Promise<readonly string[]> {
  const all = await context.attributes.getAll(name).catch(() => []);
  return [...all].filter(([node]) => node !== context.node).map(([, value]) => value);
}
