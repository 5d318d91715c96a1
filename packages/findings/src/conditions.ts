/** The conditions that the producers share with the forecast and the status output. */
import type { FailoverReadiness, Finding } from '@holdfast/ipc';

/** The `change` of the findings about a patch. */
export const PATCH_KIND = 'cluster patch';

/** Returns the members that no link reaches. They remain members until the ring's timeouts have expired. */
export function silentMembers<Node>({
  members,
  links,
}: {
  readonly members: readonly Node[];
  readonly links: readonly { readonly node: Node; readonly state: string }[];
}): readonly Node[] {
  return members.filter((member) => {
    const own = links.filter(({ node }) => node === member);
    return own.length > 0 && own.every(({ state }) => state !== 'up');
  });
}

/** Returns true if the calculation has failed. An unknown verdict that is not current is still being calculated. */
export function hasForecastFailed(readiness: FailoverReadiness | undefined): boolean {
  return readiness?.state === 'unknown' && readiness.isCurrent;
}

/** Compares two causes without their texts, which may contain changing figures. */
export function isSameForecastCause(
  one: Pick<Finding, 'code' | 'subject'>,
  other: Pick<Finding, 'code' | 'subject'>,
): boolean {
  return one.code === other.code && one.subject === other.subject;
}
