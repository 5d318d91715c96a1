/** Combines the datastore, the API address, the agent and the distribution's configuration into one plan. */
import { fail, ok, type Result } from '@holdfast/base';
import { SETUP_DIRECTORY } from '@holdfast/crm-status';
import {
  addressHolder,
  addressObjects,
  objectId,
  type CrmObject,
  findIdConflicts,
  findValueConflicts,
  primitiveObject,
} from '../common/objects.ts';
import { configuredObjects, type RecipePlan, type RecipeStep } from '../common/plan.ts';
import { findAgentWarnings, findFencingWarnings, findHostWarnings } from './checks.ts';
import { credentialSteps } from './credential.ts';
import type { Datastore, KubernetesContext } from './datastore.ts';
import {
  AGENT_KUBECONFIG,
  API_PORT,
  CERTIFICATE_DIRECTORIES,
  K3S_KUBELET_FILE,
  KUBEADM_ADMIN,
  KUBERNETES_AGENT,
  KUBERNETES_DIRECTORY,
  LOCAL_API,
  PKI_DIRECTORY,
  SHARED_KEYS,
} from './files.ts';
import { isPortInUse } from './hosts.ts';
import { kubeadmFileSteps, KUBELET_CONFIGURATION } from './kubeadm-configuration.ts';
import { kubeadmRunSteps } from './kubeadm-run.ts';
import { nodeMapParameter } from './questions.ts';
import { COMPLETE_SUMMARY, newClusterSummary } from './summary.ts';
import type { KubernetesOptions, NewClusterAnswers } from './answers.ts';

export type KubernetesFacts<Answers = KubernetesOptions & { readonly name: string }> = Omit<
  KubernetesContext<Answers>,
  'nodes'
> & { readonly stamp: string };

/** What the agent watches in addition to the fenced nodes. */
type Watched = {
  readonly hasLocalApi: boolean;
  readonly files: readonly string[];
  readonly certificates: readonly string[];
};

export function planNewCluster(
  facts: KubernetesFacts<NewClusterAnswers>,
  datastore: Datastore,
): Result<RecipePlan, readonly string[]> {
  const { hosts, answers, stamp } = facts;
  const { distribution } = answers;
  const objects = clusterObjects(facts, {
    hasLocalApi: true,
    files: [...SHARED_KEYS[distribution], ...datastore.files],
    certificates: [
      CERTIFICATE_DIRECTORIES[distribution],
      ...(datastore.files.length > 0 ? [PKI_DIRECTORY] : []),
    ],
  });
  return checked(facts, {
    ...datastore.plan,
    steps: [
      ...hosts.map(({ node }) => directoryStep(node, stamp)),
      ...datastore.fileSteps,
      ...(distribution === 'kubeadm'
        ? kubeadmFileSteps(hosts, answers, datastore)
        : [
            {
              kind: 'file',
              node: hosts[0].node,
              path: K3S_KUBELET_FILE,
              content: KUBELET_CONFIGURATION,
            } as const,
          ]),
      { kind: 'copy', node: hosts[0].node, path: KUBERNETES_DIRECTORY, files: [] },
      ...datastore.plan.steps.map((step) =>
        step.kind === 'configure' ? { ...step, waits: true } : step,
      ),
      { kind: 'configure', objects: [...datastore.objects, ...objects], waits: true },
      ...(answers.runKubeadm === undefined
        ? []
        : [...kubeadmRunSteps(hosts, stamp), ...credentialSteps(hosts, KUBEADM_ADMIN, true)]),
    ],
    summary: newClusterSummary(hosts, answers, datastore.endpoint),
  });
}

export function planExistingCluster(facts: KubernetesFacts): Result<RecipePlan, readonly string[]> {
  const { hosts, stamp } = facts;
  const hasLocalApi = hosts.every((host) => isPortInUse(host, API_PORT, '127.0.0.1'));
  const files = [...hosts[0].digests.keys()].filter((path) => hosts[1].digests.has(path));
  const certificates = Object.values(CERTIFICATE_DIRECTORIES).filter((directory) =>
    files.some((path) => path.startsWith(directory)),
  );
  return checked(facts, {
    steps: [
      ...hosts
        .filter(({ recipeFiles }) => recipeFiles.length === 0)
        .map(({ node }) => directoryStep(node, stamp)),
      ...credentialSteps(hosts, hosts[0].kubeconfig, hasLocalApi),
      {
        kind: 'configure',
        objects: clusterObjects(facts, { hasLocalApi, files, certificates }),
        waits: true,
      },
    ],
    ...{
      losses: [],
      warnings: findAgentWarnings(hosts, facts.answers, hasLocalApi),
      summary: [COMPLETE_SUMMARY],
    },
  });
}

function checked(
  { cib, hosts, answers }: KubernetesFacts,
  plan: RecipePlan,
): Result<RecipePlan, readonly string[]> {
  const objects = configuredObjects(plan);
  const { address = [] } = answers;
  const errors = [...findIdConflicts(cib, objects), ...findValueConflicts(cib, address)];
  if (errors.length > 0) return fail(errors);
  return ok({
    ...plan,
    warnings: [
      ...plan.warnings,
      ...findFencingWarnings(cib, `${answers.name}-node`),
      ...hosts.flatMap((host) => findHostWarnings(host, answers)),
    ],
  });
}

function directoryStep(node: string, stamp: string): RecipeStep {
  const saved = `${SETUP_DIRECTORY}/kubernetes.undone-${stamp}`;
  return {
    ...{ kind: 'commands', node, title: `create ${KUBERNETES_DIRECTORY}` },
    commands: [`mkdir -p ${KUBERNETES_DIRECTORY}`],
    undo: [
      `[ -d ${KUBERNETES_DIRECTORY} ] && ! rmdir ${KUBERNETES_DIRECTORY} 2>/dev/null || exit 0`,
      `mv -T --backup=numbered ${KUBERNETES_DIRECTORY} ${saved}`,
      `echo 'warning=${KUBERNETES_DIRECTORY} was moved to ${saved}'`,
    ],
  };
}

function clusterObjects(
  { cib, answers }: KubernetesFacts,
  { hasLocalApi, files, certificates }: Watched,
): readonly CrmObject[] {
  const { name, address } = answers;
  const attribute = `${name}-api`;
  const agent = primitiveObject(cib, {
    id: `${name}-node`,
    agent: KUBERNETES_AGENT,
    parameters: {
      kubeconfig: AGENT_KUBECONFIG,
      node_map: nodeMapParameter(answers),
      ...(hasLocalApi && { api_url: LOCAL_API, attribute }),
      ...(files.length > 0 && { shared_files: files.join(' ') }),
      ...(certificates.length > 0 && { certificates: certificates.join(' ') }),
    },
    operations: [['monitor', 30, 'interval=2s']],
  });
  const clone = ['clone', `${name}-nodes`, `${name}-node`];
  if (address === undefined) return [agent, clone];
  // A higher default stickiness would keep the addresses on a node whose API server has failed. A group adds it up.
  const stickiness = String(Math.floor(100 / address.length));
  const addresses = addressObjects(cib, name, address, { 'resource-stickiness': stickiness });
  const holder = addressHolder(name, addresses.map(objectId));
  return [
    ...[agent, clone, ...addresses, ...holder.objects],
    [
      'location',
      `${name}-address-with-api`,
      holder.id,
      'rule',
      `${attribute}:`,
      'defined',
      attribute,
    ],
  ];
}
