export { deadUnitTreatment } from './auxiliary.ts';
export { mayBeLocal } from './circumstances.ts';
export {
  findClientNetwork,
  gatewaysOn,
  type ClientNetwork,
  type HostRoute,
} from './client-links/client-network.ts';
export type { NetworkReport, RoundResult } from './client-links/gateway-decision.ts';
export { Holds } from './client-links/holds.ts';
export { type HostInterface, observeGuestLink, observeLink } from './client-links/interfaces.ts';
export { LinkHistory } from './client-links/link-state.ts';
export { isRestorable, newClientLinks, stepClientLinks } from './client-links/machine.ts';
export type { ClientLinkEffect, ClientLinkInput } from './client-links/protocol.ts';
export {
  ALL_REACHED,
  bestGateway,
  echoTargets,
  gatewaysToQuery,
  type NetworkQuery,
  outsideGateways,
  type QueryResult,
  unreachedPeers,
} from './client-links/round.ts';
export {
  type FastCheckEffect,
  type FastCheckInput,
  newFastChecks,
  stepFastChecks,
} from './fast-checks.ts';
export { newServiceChecks, stepServiceChecks } from './machine.ts';
export { isCurrentPass, isCurrentUnknown } from './passes.ts';
export type {
  CheckOutage,
  CheckSituation,
  ServiceCheckEffect,
  ServiceCheckRecord,
} from './protocol.ts';
