export { guestCautions } from './cautions.ts';
export {
  type GuestProblem,
  type GuestRunner,
  LIBVIRT_URI,
  VIRTUAL_DOMAIN_AGENT,
  virshCommand,
} from './commands.ts';
export { guestDefinitionPath, localGuestXml, replicatedGuestXml } from './definition.ts';
export { type GuestDisk, type GuestDomain, parseGuestDomain } from './domain.ts';
export { examineGuestHost, missingGuestFiles } from './host.ts';
export { growGuestLayout, type GuestLayout, guestLayoutOf, planGuestLayout } from './layout.ts';
export { guestLiveChanges } from './live-changes.ts';
export { restoreGuestAutostart, suspendGuestAutostart } from './autostart.ts';
export { findGuestManagers } from './managers.ts';
export { checkGuestMemory } from './memory.ts';
export {
  checkGuestMigration,
  checkLibvirtUri,
  connectGuestPeer,
  guestMigrationTimeoutSeconds,
  type GuestPeer,
  type GuestPeerLogin,
} from './migration.ts';
export { guestHostNics, localNetworkWarnings } from './networks.ts';
export { guestChangeRefusals, guestMigrationBlockers, guestRefusals } from './refusals.ts';
export { guestStateCommand, type GuestStateFiles, hasGuestState } from './state-area.ts';
