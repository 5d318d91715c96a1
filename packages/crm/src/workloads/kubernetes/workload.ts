/** The agent and the files of `crm setup kubernetes`. Its datastore is a volume or a database. */
import type { WorkloadKind } from '../common/workload.ts';
import { isAgent } from '../common/preparation.ts';
import { KUBERNETES_AGENT } from './files.ts';
import { prepareKubernetes, rebuildKubernetes } from './prepare.ts';
import { kubernetesRemoval } from './remove.ts';

export const KUBERNETES: WorkloadKind = {
  owns: isAgent(KUBERNETES_AGENT),
  plan: prepareKubernetes,
  rebuild: rebuildKubernetes,
  remove: kubernetesRemoval,
};
