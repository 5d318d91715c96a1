/** The design of a volume whose setup differs from the one that `crm setup` creates. */

/** What drbd.conf lacks at the first start. With `discarding`, it lets DRBD discard a copy after a split brain. */
export const DRBD_CONFIGURATIONS = [
  'complete',
  'no-fencing',
  'no-unfence',
  'wrong-script',
  'discarding',
] as const;

export type VolumeDesign = {
  readonly configuration: (typeof DRBD_CONFIGURATIONS)[number];
  /** The agent's parameters, other than `drbd_resource`. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Whether drbd.conf has a `ping-timeout` that is longer than the default. */
  readonly hasLongPing?: boolean;
  /** Whether DRBD is already up when the cluster starts for the first time. */
  readonly isAdopted?: boolean;
  /** Whether `ocf:linbit:drbd` manages the volume, so that the volume agent only guards it. */
  readonly isForeign?: boolean;
};
