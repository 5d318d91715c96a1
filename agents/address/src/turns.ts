/**
 * Runs the actions of one resource in turn. The daemon orders the cluster's operations, but not the actions of a loan,
 * which could otherwise remove an address that a start is adopting, or announce one that a stop has removed.
 */
const latest = new Map<string, Promise<unknown>>();

export async function inTurn<Value>(
  { stateFolder, resource }: { readonly stateFolder: string; readonly resource: string },
  act: () => Promise<Value> | Value,
): Promise<Value> {
  const key = `${stateFolder} ${resource}`;
  const own = (latest.get(key) ?? Promise.resolve()).then(act, act);
  latest.set(key, own);
  try {
    return await own;
  } finally {
    if (latest.get(key) === own) latest.delete(key);
  }
}
