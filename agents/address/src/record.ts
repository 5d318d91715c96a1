/** Stores the agent's state between actions. The address works without this record, so errors are only logged. */
import { resourceIdentity, type TimedAgentContext, type Warning } from '@holdfast/agent';
import { findInterface, type HostAddress, type HostNetwork } from './host-addresses.ts';

type Context = TimedAgentContext & { readonly resource: string };

export type AddressRecord = {
  readonly ip: string;
  readonly nic: string;
  readonly nicIndex: number | undefined;
  /** When the address was last announced, on the monotonic clock. */
  readonly announcedAtMs: number;
  /** The link's `carrier_changes` at that time. */
  readonly linkChanges: string;
  readonly warnings: readonly Warning[];
  /** Whether the start left the check for a duplicate address to the next monitor. */
  readonly isCheckDeferred?: boolean;
};

export async function readRecord(context: Context, ip: string): Promise<AddressRecord | undefined> {
  const record = await resourceIdentity<AddressRecord>(context, 'address').recall();
  return record?.ip === ip && Array.isArray(record.warnings)
    ? (record as AddressRecord)
    : undefined;
}

/** Writes the record, or removes it if `record` is undefined. */
export function storeRecord(context: Context, record: AddressRecord | undefined): Promise<void> {
  const identity = resourceIdentity<AddressRecord>(context, 'address');
  return record === undefined ? identity.forget() : identity.remember(record);
}

/** Records an address that the agent has not added. The next recurring monitor checks and announces it. */
export function adoptAddress(
  context: Context,
  network: HostNetwork,
  { ip, nic }: HostAddress,
): Promise<void> {
  const nicIndex = findInterface(network, nic)?.index;
  return storeRecord(context, {
    ip,
    nic,
    nicIndex,
    announcedAtMs: 0,
    linkChanges: '',
    warnings: [],
    isCheckDeferred: true,
  });
}

/** The interface may have been renamed, or its addresses moved to a bridge or bond, since the record was written. */
export function currentInterfaceName(
  { interfaces, addresses }: HostNetwork,
  { ip, nic, nicIndex }: AddressRecord,
): string {
  const name =
    interfaces.find(({ index }) => index !== undefined && index === nicIndex)?.name ?? nic;
  const holders = addresses
    .filter((each) => each.ip === ip && !each.isDynamic)
    .map((each) => each.nic);
  if (holders.includes(name)) return name;
  // A copy on an interface without neighbors, such as lo, usually belongs to a load balancer.
  return interfaces.find((each) => each.hasNeighbours && holders.includes(each.name))?.name ?? name;
}
