/** Writes each of the node's small persistent records to its file. */
import type { NodeEffect } from '@holdfast/node';
import type { KeptAttributesFile } from './saved-attributes.ts';
import { FENCE_HISTORY_FILE, POWER_RECORDS_FILE, QUORUM_RECORD_FILE } from './load-state.ts';
import type { StateDisk } from './state-disk.ts';

export function persistNodeRecord(
  { disk, attributes }: { readonly disk: StateDisk; readonly attributes: KeptAttributesFile },
  effect: Extract<NodeEffect, { kind: `persist-${string}` }>,
): void {
  switch (effect.kind) {
    case 'persist-quorum':
      disk.keep(QUORUM_RECORD_FILE, `${JSON.stringify(effect.record)}\n`);
      return;
    case 'persist-fences':
      disk.keep(FENCE_HISTORY_FILE, effect.text);
      return;
    case 'persist-power-records':
      disk.keep(POWER_RECORDS_FILE, effect.text);
      return;
    case 'persist-attributes':
      attributes.write(effect.attributes);
      return;
  }
}
