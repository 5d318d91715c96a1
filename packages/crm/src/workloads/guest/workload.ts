/** A libvirt guest. */
import { isAgent } from '../common/preparation.ts';
import { VM_AGENT } from './definition.ts';
import { prepareGuest, rebuildGuest } from './prepare.ts';
import { guestRemoval } from './remove.ts';
import type { Workload } from '../common/workload.ts';
import { type GuestStep, importGuest, importText } from './import.ts';
import { listDisks } from '../volume/device.ts';
import { GUEST_OPTIONS, type GuestAnswers, vmQuestions } from './questions.ts';
import { undoImport } from './undo.ts';
import { inspectAndPlan } from './recipe.ts';
import { readGuestSetup } from './inspect.ts';
import { SERVICE_CHECK } from '../common/checks.ts';
import { withSharedFilesChecked } from '../common/shared-files.ts';
import { NONE } from '../common/answers.ts';

declare module '../common/plan.ts' {
  interface Steps {
    readonly guest: GuestStep;
  }
}

export const GUEST: Workload<GuestAnswers> = {
  name: 'vm',
  options: GUEST_OPTIONS,
  roles: { application: ['domain'], exclusive: ['disk', 'domain'], checks: [SERVICE_CHECK] },
  questions: vmQuestions,
  readSetup: readGuestSetup,
  survey: listDisks,
  describe: ({ domain = '', check = NONE }) => ({
    application: `the guest ${domain}${check === NONE ? '' : `, checked with ${check}`}`,
    data: 'its disks',
  }),
  plan: withSharedFilesChecked(inspectAndPlan),
  owns: isAgent(VM_AGENT),
  steps: { guest: { text: importText, run: importGuest, undo: undoImport } },
  prepare: prepareGuest,
  rebuild: rebuildGuest,
  remove: guestRemoval,
};
