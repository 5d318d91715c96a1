export { linksDeadline, links, stepLinks } from './machine.ts';
export type {
  LinksConfig,
  LinksEffect,
  LinksInput,
  LinksSettings,
  LinksState,
  OutFrame,
  PeerSilenceEvent,
} from './state.ts';
export { isStillSilent } from './silence.ts';
export { linksStatus, type LinksStatus } from './status.ts';
export { checkLinksInvariants } from './invariants.ts';
export {
  presence,
  type PresenceEvent,
  type PresenceInput,
  type PresenceState,
  stepPresence,
  type UnlistedDaemon,
} from './presence.ts';
export { decodePresence } from './presence-codec.ts';
