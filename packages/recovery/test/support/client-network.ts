/** Simulates the responses on a client network that has one gateway. */
import type { NetworkReport } from '#src/client-links/gateway-decision.js';
import type { QueryResult } from '#src/client-links/round.js';

const GATEWAY = '192.0.2.254';

type Conditions = {
  readonly isIsolated: boolean;
  readonly hasGateway: boolean;
  readonly hasEcho?: boolean;
};

export function simulatedRound(
  peers: readonly NetworkReport[],
  { isIsolated, hasGateway, hasEcho = true }: Conditions,
): QueryResult {
  const gateways = isIsolated ? [GATEWAY] : [];
  const unreached = isIsolated ? peers.map(({ node }) => node) : [];
  const gateway = isIsolated && hasGateway ? GATEWAY : null;
  const round = { gateways, advertised: [], queried: gateways, unreached, gateway };
  return { kind: 'done', round: { ...round, hasEcho: hasEcho && gateway !== null } };
}
