/** The definitions of the resources that may be active on this node. See `deleted-resources.ts` for their use. */
import type { AgentName, Milliseconds } from '@holdfast/base';
import { type CibVersion, compareCibVersions } from '@holdfast/cib';

export type ActiveResource = {
  readonly resource: string;
  readonly agent: AgentName;
  readonly parameters: Readonly<Record<string, string>>;
  readonly timeoutMs: Milliseconds;
  /** The version of the configuration when the resource was started or found. */
  readonly version: CibVersion;
};

/** A configuration that is older than a record was created anew, so it has not deleted that resource. */
export function inheritedResources(
  records: readonly ActiveResource[],
  stored: CibVersion,
): Map<string, ActiveResource> {
  return new Map(
    records
      .filter(({ version }) => compareCibVersions(version, stored) <= 0)
      .map((record) => [record.resource, record]),
  );
}
