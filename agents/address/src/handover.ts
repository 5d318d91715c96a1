/**
 * Tells the other nodes that this node has just released the address. A node that takes the address over at once
 * leaves the check for a duplicate to its first monitor, because clients would be waiting for that check.
 */
import type { Ran, TimedAgentContext } from '@holdfast/agent';

export type HandoverContext = TimedAgentContext & {
  readonly resource: string;
  /** Undefined outside a cluster. */
  readonly node: string | undefined;
};

/** The maximum age of a release. If the nodes' clocks differ by more than this, every start runs the check. */
const HANDOVER_MS = 2000;
/** How long an action waits for the cluster before it continues without the attribute. */
const RESPONSE_MS = 200;

export async function publishRelease(context: HandoverContext, ip: string): Promise<void> {
  if (context.node !== undefined)
    await runUpdater(context, ['--private', '--update', `${ip}@${Math.round(context.now())}`]);
}

export async function withdrawRelease(context: HandoverContext): Promise<void> {
  if (context.node !== undefined) await runUpdater(context, ['--delete']);
}

export async function isHandedOver(context: HandoverContext, ip: string): Promise<boolean> {
  if (context.node === undefined) return false;
  const { stdout } = await runUpdater(context, ['--query', '--all']);
  return [...stdout.matchAll(/host="([^"]*)" value="(.*)@(\d+)"$/gm)].some(
    ([, node, released, atMs]) =>
      node !== context.node &&
      released === ip &&
      Math.abs(context.now() - Number(atMs)) <= HANDOVER_MS,
  );
}

/** `context.attributes` is not used, because it has no timeout and fails the action on an error. */
function runUpdater({ run, resource }: HandoverContext, words: readonly string[]): Promise<Ran> {
  const name = `holdfast-released-${resource}`;
  return run(['attrd_updater', '--name', name, ...words], { timeoutMs: RESPONSE_MS });
}
