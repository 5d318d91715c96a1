/** Reads the link state of an interface. */
import { operationBudgetMs, type TimedAgentContext } from '@holdfast/agent';

type Context = TimedAgentContext & { readonly meta?: Readonly<Record<string, string>> };

const DOWN: readonly (string | undefined)[] = ['down', 'lowerlayerdown', 'notpresent'];

/** An interface that has just been enabled or plugged in needs a few seconds to negotiate its link. */
const LINK_WAIT_MS = 5000;
const LINK_POLL_MS = 100;

export async function hasLink(context: Context, nic: string): Promise<boolean> {
  return !DOWN.includes(await readLinkFile(context, nic, 'operstate'));
}

/** Returns false if the link does not come up in time. */
export async function waitForLink(context: Context, nic: string): Promise<boolean> {
  const until = context.monotonicNow() + Math.min(LINK_WAIT_MS, operationBudgetMs(context) / 2);
  while (!(await hasLink(context, nic))) {
    if (context.monotonicNow() >= until) return false;
    await context.sleep(LINK_POLL_MS);
  }
  return true;
}

export async function readLinkFile(
  { files }: Context,
  nic: string,
  name: string,
): Promise<string | undefined> {
  return (await files.read(`/sys/class/net/${nic}/${name}`))?.trim();
}
