/** Exchanges the condition of the backing disks through a private attribute. Nodes with healthy disks publish nothing. */
import { errorMessage, resourceIdentity } from '@holdfast/agent';
import type { DrbdDiskTest, DrbdFailedDisk } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

/**
 * A primary publishes `waiting` to have its peer test its disk and publish the result. A `superseded` disk has failed
 * while the peer had a good copy.
 */
export type DiskReport = 'failed' | 'superseded' | 'waiting' | DrbdDiskTest;

/** Ordered by precedence, in case there are several peers. */
const REPORTS: readonly DiskReport[] = ['waiting', 'working', 'stalled', 'failed', 'superseded'];
const PRIVATE = { isPrivate: true } as const;

function attributeOf({ resource }: VolumeContext): string {
  return `volume-${resource}-disk`;
}

export function failedDiskReport(record: DrbdFailedDisk | undefined): DiskReport {
  return record?.isSuperseded === true ? 'superseded' : 'failed';
}

/** An error is only logged, because the next monitor publishes the report again. */
export async function publishDiskReport(
  context: VolumeContext,
  report: DiskReport | undefined,
): Promise<void> {
  const published = resourceIdentity<{ readonly report: DiskReport }>(context, 'disk-report');
  try {
    if (report !== undefined) {
      await published.remember({ report });
      await context.attributes.set(attributeOf(context), report, PRIVATE);
    } else if ((await published.recall()) !== undefined) {
      await context.attributes.remove(attributeOf(context), PRIVATE);
      await published.forget();
    }
  } catch (cause) {
    context.log('warning', errorMessage(cause));
  }
}

/** Returns undefined if the peer has published nothing, or if the cluster does not respond. */
export async function readPeerDiskReport(context: VolumeContext): Promise<DiskReport | undefined> {
  const all = await context.attributes.getAll(attributeOf(context)).catch(() => []);
  const reports = [...all].filter(([node]) => node !== context.node).map(([, report]) => report);
  return REPORTS.find((each) => reports.includes(each));
}
