/** Stores the agent's state between actions. The address works without this record, so errors are only logged. */
import {
  errorMessage,
  type TimedAgentContext,
  type Warning,
  resourceFileName,
} from '@holdfast/agent';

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

function recordPath({ stateFolder, resource }: Context): string {
  return `${stateFolder}/address-${resourceFileName(resource, 'address-.json.new')}.json`;
}

export async function readRecord(context: Context, ip: string): Promise<AddressRecord | undefined> {
  try {
    const record = JSON.parse(
      (await context.files.read(recordPath(context))) ?? '',
    ) as Partial<AddressRecord>;
    return record.ip === ip && Array.isArray(record.warnings)
      ? (record as AddressRecord)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Writes the record, or removes it if `record` is undefined. */
export async function storeRecord(
  context: Context,
  record: AddressRecord | undefined,
): Promise<void> {
  const path = recordPath(context);
  try {
    if (record === undefined) await context.files.remove(path);
    else await context.files.write(path, `${JSON.stringify(record)}\n`);
  } catch (cause) {
    context.log('warning', `could not update ${path}: ${errorMessage(cause)}`);
  }
}
