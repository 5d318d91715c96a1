/** Chooses the one command that proves a failover, so that no screen recommends several. */
const REHEARSAL = 'crm cluster rehearse';
const WITH_POWER_CYCLES = `${REHEARSAL} --power-cycle`;

type Step = { readonly code: string; readonly fix: string | null };

/** While the power cycles are due, they also cover the moves and the queries of the fence devices. */
export function withOneRehearsal<Item extends Step>(items: readonly Item[]): readonly Item[] {
  if (!items.some(({ fix }) => fix === WITH_POWER_CYCLES)) return items;
  return items.map((each) =>
    each.fix === REHEARSAL || each.code === 'fencing-untested'
      ? { ...each, fix: WITH_POWER_CYCLES }
      : each,
  );
}
