/** Lets a simulated daemon present itself as another release. Its code is the current one. */
import { RING_PROTOCOL_VERSIONS } from '@holdfast/totem';
import type { DaemonSettings } from './spec.ts';

const { oldest } = RING_PROTOCOL_VERSIONS;

/** `outdated` is 0.5.0, which has the protocol of the previous release. `incompatible` has none in common with this one. */
const PROTOCOLS = {
  current: RING_PROTOCOL_VERSIONS,
  previous: { oldest, newest: oldest },
  outdated: { oldest, newest: oldest },
  incompatible: { oldest: oldest - 1, newest: oldest - 1 },
} as const;

export type SimulatedRelease = keyof typeof PROTOCOLS;

export function withRelease(settings: DaemonSettings, release: SimulatedRelease): DaemonSettings {
  const ring = { ...settings.ring, protocol: PROTOCOLS[release] };
  return { ...settings, ring, isOutdated: release === 'outdated' };
}
