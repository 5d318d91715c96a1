/** The client API for tickets. */
import { fail, ok, type Result } from '@holdfast/base';
import type { Methods, RpcFault } from '@holdfast/ipc';
import type { NodeDriver } from '../node/driver.ts';
import { toApiFault } from './errors.ts';

export async function changeApiTicket(
  { world }: { readonly world: NodeDriver },
  { cleanup: isCleanup = false, ...change }: Methods['ticket.change']['params'],
): Promise<Result<Methods['ticket.change']['result'], RpcFault>> {
  const answer = await world.request({ kind: 'change-ticket', isCleanup, ...change });
  if (answer.kind === 'fault') return fail(toApiFault(answer.fault));
  return ok({ warnings: answer.kind === 'outcome' && answer.text !== '' ? [answer.text] : [] });
}
