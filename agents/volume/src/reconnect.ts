/** Restores a connection that the agent itself has closed or left unopened. One that was closed by hand stays closed. */
import { type Identity, resourceIdentity } from '@holdfast/agent';
import { type DrbdResource, type DrbdStatus, isDrbdDiskLost } from '@holdfast/drbd';
import { runDrbdadm } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';
import { withTimeLimit } from './wait.ts';

const CONNECT_SHARE = 0.25;

function pending(context: VolumeContext): Identity<object> {
  return resourceIdentity(context, 'reconnect');
}

export function scheduleReconnect(context: VolumeContext): Promise<void> {
  return pending(context).remember({});
}

export async function reconnectIfScheduled(
  context: VolumeContext,
  resource: DrbdResource,
  { peers, volumes }: DrbdStatus,
): Promise<void> {
  if (
    context.isProbe ||
    volumes.some(isDrbdDiskLost) ||
    (await pending(context).recall()) === undefined
  )
    return;
  const failure = peers.some(({ connection }) => connection === 'StandAlone')
    ? await runDrbdadm(withTimeLimit(context, CONNECT_SHARE), 'connect', resource)
    : undefined;
  if (failure === undefined) await pending(context).forget();
  else context.log('warning', failure);
}
