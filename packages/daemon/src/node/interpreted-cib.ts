/** Shares one interpretation of the CIB between the readers in a daemon, because it is expensive in a large cluster. */
import { wallClockNow } from '@holdfast/base';
import { type NodeMachine, readNodeMachine } from '@holdfast/node';
import { type Cluster, readClusterStatus, withFrozenResources } from '@holdfast/status';

/** Rules and failure timeouts depend on the time, so even an unchanged CIB is interpreted again after this interval. */
const AGE_MS_MAX = 10_000;

/** Returns a function whose result the caller must not modify. */
export function interpretedCibReader(
  node: NodeMachine,
  { revision, now }: { readonly revision: () => string; readonly now: () => number },
): () => Cluster {
  let read: { revision: string; at: number; found: WeakRef<Cluster> } | undefined;
  return () => {
    const isValid = read?.revision === revision() && now() - read.at < AGE_MS_MAX;
    const known = isValid ? read?.found.deref() : undefined;
    if (known !== undefined) return known;
    const found = withFrozenResources(readClusterStatus(readNodeMachine(node).cib, wallClockNow()));
    read = { revision: revision(), at: now(), found: new WeakRef(found) };
    return found;
  };
}
