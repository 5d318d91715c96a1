/** The recipe `crm setup kubernetes`: inspects both nodes and passes the findings to the planners. */
import { fail, ok, type Result } from '@holdfast/base';
import { checkFloatingAddresses } from '../common/address.ts';
import { NO_PORT_FINDINGS, type PortFindings, testPort } from '../common/port-test.ts';
import { type NodePair, withLocalFirst } from '../../change/nodes.ts';
import {
  backupStamp,
  type Pair,
  type PlanningContext,
  type RecipeCompletion,
  type RecipePlan,
} from '../common/plan.ts';
import { emptyCompletion, readKubernetesSetup } from './inspect.ts';
import { findNewClusterErrors, findProgramErrors, findRunningClusterErrors } from './checks.ts';
import { findAgent, planCompletion, withFurthestFirst } from './completion.ts';
import { planEtcd } from './etcd.ts';
import { KUBELET_PORT } from './files.ts';
import { inspectKubernetesHosts, type KubernetesHosts } from './hosts.ts';
import { planKine } from './kine.ts';
import { planExistingCluster, planNewCluster } from './plan.ts';
import type { KubernetesAnswers, KubernetesOptions } from './answers.ts';

export async function inspectAndComplete(
  context: Pair & { readonly given: KubernetesOptions },
): Promise<Result<RecipeCompletion, readonly string[]> | undefined> {
  const { nodes, cib, given } = context;
  if (findAgent(cib) === undefined) return undefined;
  // The other options have been compared with the setup, unless its resources were renamed.
  const isCompared = readKubernetesSetup(context) !== undefined;
  const answers = isCompared
    ? { runKubeadm: given.runKubeadm, kubeconfig: given.kubeconfig }
    : given;
  const hosts = await inspectKubernetesHosts(withLocalFirst(nodes), answers);
  if (!hosts.ok) return fail([hosts.fault]);
  const empty = isCompared ? emptyCompletion(hosts.value, given) : undefined;
  return empty === undefined
    ? planCompletion({ cib, answers, hosts: hosts.value, stamp: backupStamp() })
    : ok(empty);
}

/** The agent uses this port to recognize a kubelet that has returned, whose Pods it must not release. */
async function testKubeletPort(nodes: NodePair, hosts: KubernetesHosts): Promise<PortFindings> {
  const [one = '', other = ''] = nodes.map(
    ({ name }) => hosts.find(({ node }) => node === name)?.address,
  );
  if (one === '' || other === '') return NO_PORT_FINDINGS;
  const addresses = [one, other] as const;
  return testPort(nodes, { user: 'the kubelet', port: KUBELET_PORT, addresses, mayBeInUse: true });
}

export async function inspectAndPlan(
  context: PlanningContext<KubernetesAnswers>,
): Promise<Result<RecipePlan, readonly string[]>> {
  const { nodes, answers } = context;
  const inspected = await inspectKubernetesHosts(withLocalFirst(nodes), answers);
  if (!inspected.ok) return fail([inspected.fault]);
  const hosts = withFurthestFirst(inspected.value);
  const { address = [] } = answers;
  const facts = { ...context, hosts, clients: address.map((ip) => ({ ip })), stamp: backupStamp() };
  const port = await testKubeletPort(nodes, hosts);
  const errors = [
    ...port.errors,
    ...(answers.datastore === 'existing'
      ? findRunningClusterErrors(hosts, answers)
      : findNewClusterErrors(hosts, answers)),
    ...findProgramErrors(hosts, answers.runKubeadm === undefined ? [] : ['kubelet', 'kubectl']),
    ...(await checkFloatingAddresses(nodes, address)),
  ];
  if (answers.datastore === 'existing')
    return errors.length > 0 ? fail(errors) : planExistingCluster(facts);
  const datastore =
    answers.datastore === 'kine'
      ? await planKine({ ...facts, answers })
      : await planEtcd({ ...facts, answers });
  if (!datastore.ok) return fail([...errors, ...datastore.fault]);
  return errors.length > 0 ? fail(errors) : planNewCluster({ ...facts, answers }, datastore.value);
}
