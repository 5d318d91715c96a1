/** Reads the state of the replicated volume and the contents of its two disks, from outside the nodes. */
import { type DrbdNodeStatus, readDrbdImage, readDrbdNodeStatus } from '@holdfast/drbd-lab';
import { waitForCondition } from '@holdfast/playground';
import { replayJournal } from './host/labfs.ts';
import { readDemoCib } from './node-view.ts';
import { absolutePath, type DemoDirectory, type DemoNodeName, NODE_NAMES } from './paths.ts';
import type { Customer } from './shop/customer.ts';
import { auditReceipts, LEDGER_FILE, type ReceiptAudit } from './shop/receipts.ts';

/** The size of the demonstration's volume. A sale takes about 40 bytes. */
export const VOLUME_BYTES = 1024 * 1024;

/** The start of the ID of the constraint with which DRBD's fence-peer handler keeps a stale copy from promotion. */
export const FENCE_CONSTRAINT = 'drbd-fence-by-handler';

const WRITE_LIMIT_MS = 30_000;

type Shop = { readonly world: { readonly folder: DemoDirectory }; readonly customer: Customer };

/** Returns undefined if the node has no power or its volume is stopped. */
export function readVolumeStatus(
  directory: DemoDirectory,
  node: DemoNodeName,
): DrbdNodeStatus | undefined {
  return readDrbdNodeStatus(absolutePath(directory.root(node)));
}

export function findPrimary(directory: DemoDirectory): DemoNodeName | undefined {
  return NODE_NAMES.find((node) => readVolumeStatus(directory, node)?.role === 'Primary');
}

function hasFenceConstraint(directory: DemoDirectory, node: DemoNodeName): boolean {
  return readDemoCib(directory.root(node)).includes(` id="${FENCE_CONSTRAINT}`);
}

/** Returns true if one copy is primary, and the other copy is up to date and may be promoted. */
export function isVolumeRedundant(directory: DemoDirectory): boolean {
  const isCurrent = (node: DemoNodeName): boolean => {
    const status = readVolumeStatus(directory, node);
    const isConnected = status?.connection === 'Connected' && status.disk === 'UpToDate';
    return isConnected && !hasFenceConstraint(directory, node);
  };
  return NODE_NAMES.every(isCurrent) && findPrimary(directory) !== undefined;
}

/** Returns the till's ledger as it is stored on a node's disk, without the changes in the page cache. */
export function readLedger(directory: DemoDirectory, node: DemoNodeName): string {
  return replayJournal(readDisk(directory, node)).files.get(LEDGER_FILE)?.toString() ?? '';
}

export function countSales(directory: DemoDirectory, node: DemoNodeName): number {
  return readLedger(directory, node).split('\n').length - 1;
}

/** Compares the customer's receipts with a node's disk. The customer runs in this process, so it cannot interleave. */
export function auditDisk({ world, customer }: Shop, node: DemoNodeName): ReceiptAudit {
  return auditReceipts(customer.receipts, readLedger(world.folder, node));
}

type DiskComparison = { readonly areEqual: boolean; readonly description: string };

export async function compareDisksDuringPause({ world, customer }: Shop): Promise<DiskComparison> {
  await customer.pause();
  const comparison = await compareDisks(world.folder);
  customer.resume();
  return comparison;
}

/** Compares the two disks byte for byte. The customer must have stopped buying. */
export async function compareDisks(folder: DemoDirectory): Promise<DiskComparison> {
  // The customer's last attempt may have timed out while its write was still in progress.
  const areEqual = await waitForCondition('the disks are equal', WRITE_LIMIT_MS, () =>
    readDisk(folder, 'haone').equals(readDisk(folder, 'hatwo')),
  ).then(
    () => true,
    () => false,
  );
  const counts = NODE_NAMES.map((node) => `${countSales(folder, node)} sales on ${node}`);
  return {
    areEqual,
    description: `the disks ${areEqual ? 'are equal' : 'differ'}, with ${counts.join(' and ')}`,
  };
}

function readDisk(directory: DemoDirectory, node: DemoNodeName): Buffer {
  return readDrbdImage(absolutePath(directory.root(node)));
}
