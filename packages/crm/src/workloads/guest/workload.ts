/** A libvirt guest. */
import { isAgent } from '../common/preparation.ts';
import { VM_AGENT } from './definition.ts';
import { prepareGuest, rebuildGuest } from './prepare.ts';
import { guestRemoval } from './remove.ts';
import type { Workload } from '../common/workload.ts';
import { type GuestStep, importGuest, importText } from './import.ts';
import { listDisks } from '../volume/device.ts';
import { vmQuestions } from './questions.ts';
import { undoImport } from './undo.ts';
import { inspectAndPlan } from './recipe.ts';
import { readGuestSetup } from './inspect.ts';

declare module '../common/plan.ts' {
  interface Steps {
    readonly guest: GuestStep;
  }
}

export const GUEST: Workload = {
  name: 'vm',
  questions: vmQuestions,
  readSetup: readGuestSetup,
  survey: listDisks,
  plan: inspectAndPlan,
  owns: isAgent(VM_AGENT),
  steps: { guest: { text: importText, run: importGuest, undo: undoImport } },
  prepare: prepareGuest,
  rebuild: rebuildGuest,
  remove: guestRemoval,
};
