/** Warnings about the setup of a running volume. They do not affect a failover. */
import { OCF, type Outcome, promoted, resourceIdentity, withWarnings } from '@holdfast/agent';
import { checkNextKernelForDrbd, type DrbdResource } from '@holdfast/drbd';
import { nodeRoot } from './drbdadm.ts';
import type { VolumeContext } from './parameters.ts';

type Monitor = (context: VolumeContext, resource: DrbdResource) => Promise<Outcome>;
type KernelCheck = { readonly atMs: number; readonly message: string | undefined };

/** A reboot may follow soon after a kernel update. */
const KERNEL_CHECK_INTERVAL_MS = 30_000;
/** A slow boot disk must not make the monitor time out. */
const COMMAND_MS_MAX = 1000;

export function withHostWarnings(monitor: Monitor): Monitor {
  return async (context, resource) => {
    const outcome = await monitor(context, resource);
    if (outcome.code !== OCF.ok && outcome.code !== promoted.code) return outcome;
    const messages = {
      'kernel-module': await checkKernel(context),
      'volume-link': resource.linkAdvice,
    };
    return withWarnings(
      outcome,
      Object.entries(messages).flatMap(([code, message]) =>
        message === undefined ? [] : [{ code, message, harmless: true }],
      ),
    );
  };
}

async function checkKernel(context: VolumeContext): Promise<string | undefined> {
  const cache = resourceIdentity<KernelCheck>(context, 'kernel');
  const last = await cache.recall();
  const atMs = context.now();
  if (Math.abs(atMs - (last?.atMs ?? -Infinity)) < KERNEL_CHECK_INTERVAL_MS) return last?.message;
  const run: VolumeContext['run'] = (command) =>
    context.run(command, { timeoutMs: COMMAND_MS_MAX });
  const message = await checkNextKernelForDrbd({ run }, nodeRoot(context));
  await cache.remember({ atMs, message });
  return message;
}
