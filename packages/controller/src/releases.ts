/** The releases that can share a ring. Only their ring protocol versions are distinguished. */

/** The newest ring protocol of each release. A ring uses the version of its oldest member. */
export const RELEASE_PROTOCOLS = { '0.1.0': 2, '0.2.0': 8, '0.3.0': 9, '0.4.0': 10 } as const;

export type Release = keyof typeof RELEASE_PROTOCOLS;

/** Returns true if a member lacks the behavior that `release` introduced. The other members must then do without it. */
export function hasMemberBefore(ring: { readonly protocol: number }, release: Release): boolean {
  return ring.protocol < RELEASE_PROTOCOLS[release];
}
