/** The agent and the files of `crm setup kubernetes`. Its datastore is a volume or a database. */
import { isAgent } from '../common/preparation.ts';
import { KUBERNETES_AGENT } from './files.ts';
import { prepareKubernetes, rebuildKubernetes } from './prepare.ts';
import { kubernetesRemoval } from './remove.ts';
import type { Workload } from '../common/workload.ts';
import { readKubernetesSetup } from './inspect.ts';
import { inspectAndComplete, inspectAndPlan } from './recipe.ts';
import { kubernetesQuestions } from './questions.ts';
import { listDisks } from '../volume/device.ts';
import { KUBERNETES_OPTIONS, type KubernetesAnswers } from './answers.ts';

export const KUBERNETES: Workload<KubernetesAnswers> = {
  name: 'kubernetes',
  options: KUBERNETES_OPTIONS,
  roles: { address: ['address'], exclusive: ['address', 'disk'] },
  questions: kubernetesQuestions,
  readSetup: readKubernetesSetup,
  survey: listDisks,
  describe: ({ address, datastoreAddress }) => ({
    application: address === undefined ? 'Kubernetes' : `Kubernetes at ${address.join(', ')}`,
    data: 'its datastore',
    claims: [...(address ?? []), datastoreAddress],
  }),
  plan: inspectAndPlan,
  planCompletion: inspectAndComplete,
  isUnique: true,
  owns: isAgent(KUBERNETES_AGENT),
  prepare: prepareKubernetes,
  rebuild: rebuildKubernetes,
  remove: kubernetesRemoval,
};
