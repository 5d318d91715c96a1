/** The client API for tickets. */
import { fail, ok, type Result } from '@holdfast/base';
import type { Methods, RpcFault } from '@holdfast/ipc';
import type { NodeDriver } from '../node/driver.ts';
import type { ApiAccess } from './access/access.ts';
import type { CibReading } from './configuration/cib-document.ts';
import { toApiFault } from './errors.ts';
import type { RequestChecker } from './request-checks.ts';

type TicketCall = {
  readonly world: NodeDriver;
  readonly access: ApiAccess;
  readonly reading: CibReading;
  readonly checkAccess: RequestChecker;
};

export async function changeApiTicket(
  { world, access, reading: { cib, root }, checkAccess }: TicketCall,
  params: Methods['ticket.change']['params'],
): Promise<Result<Methods['ticket.change']['result'], RpcFault>> {
  const { cleanup: isCleanup = false, ...change } = params;
  const refusal = await checkAccess('ticketChangeRefusal', access, { cib, root }, params);
  if (refusal !== undefined) return fail(refusal);
  const answer = await world.request({ kind: 'change-ticket', isCleanup, ...change });
  if (answer.kind === 'fault') return fail(toApiFault(answer.fault));
  return ok({ warnings: answer.kind === 'outcome' && answer.text !== '' ? [answer.text] : [] });
}
