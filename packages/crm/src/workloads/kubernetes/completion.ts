/** Plans the rest of a setup whose resources exist: kubeadm, the comparison of the keys, and the credential. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';
import type { RecipeCompletion } from '../common/plan.ts';
import {
  findHostWarnings,
  findKeyErrors,
  findProgramErrors,
  findRunningClusterErrors,
} from './checks.ts';
import { credentialSteps } from './credential.ts';
import {
  AGENT_KUBECONFIG,
  API_PORT,
  KUBEADM_ADMIN,
  KUBEADM_PKI,
  kubeadmFile,
  KUBERNETES_AGENT,
} from './files.ts';
import { isPortInUse, type KubernetesHost, type KubernetesHosts } from './hosts.ts';
import { kubeadmRunSteps, needsKubeadm } from './kubeadm-run.ts';
import type { KubernetesFacts } from './plan.ts';
import { COMPLETE_SUMMARY, KUBEADM_SUMMARY } from './summary.ts';
import { givenKeys, optionName } from '../common/answers.ts';
import type { KubernetesOptions } from './answers.ts';

/** Returns the parameters of the agent that an earlier run has configured. */
export function findAgent(cib: XmlElement): Readonly<Record<string, string>> | undefined {
  return everyResourceElement(cib)
    .filter(
      ({ attributes }) =>
        ['class', 'provider', 'type'].map((name) => attributes[name]).join(':') ===
        KUBERNETES_AGENT,
    )
    .map((resource) => nvpairValues(resource, 'instance_attributes'))
    .find(({ kubeconfig }) => kubeconfig === AGENT_KUBECONFIG);
}

/** Returns the hosts with the one first on which Kubernetes works, or which has its keys. */
export function withFurthestFirst([one, other]: KubernetesHosts): KubernetesHosts {
  const criteria: readonly ((host: KubernetesHost) => boolean | number)[] = [
    (host) => host.kubeconfig !== '' && !needsKubeadm(host),
    (host) => host.kubeconfig !== '' && host.apiError === '',
    (host) => host.kubeconfig !== '',
    (host) => host.digests.size,
  ];
  const lead =
    criteria.map((rank) => Number(rank(other)) - Number(rank(one))).find((each) => each !== 0) ?? 0;
  return lead > 0 ? [other, one] : [one, other];
}

export function planCompletion(
  facts: KubernetesFacts<KubernetesOptions>,
): Result<RecipeCompletion, readonly string[]> {
  const { cib, answers, stamp } = facts;
  const hosts = withFurthestFirst(facts.hosts);
  const extra = givenKeys(answers).filter((key) => key !== 'runKubeadm' && key !== 'kubeconfig');
  if (extra.length > 0)
    return fail([
      `the resources for Kubernetes already exist; to complete or check that setup, omit ${extra.map((key) => `--${optionName(key)}`).join(', ')}`,
    ]);
  const isLocal = findAgent(cib)?.['api_url'] !== undefined;
  const warnings = hosts.flatMap((host) => findHostWarnings(host, answers));
  const runsKubeadm = answers.runKubeadm !== undefined && hosts.some(needsKubeadm);
  const absent = isLocal ? findAbsentControlPlanes(hosts) : [];
  const others = absent.length > 0 ? absent : findRunningClusterErrors(hosts, answers);
  const errors = runsKubeadm ? findKubeadmErrors(hosts) : others;
  if (errors.length > 0) return fail(errors);
  return ok(
    runsKubeadm
      ? {
          steps: [...kubeadmRunSteps(hosts, stamp), ...credentialSteps(hosts, KUBEADM_ADMIN, true)],
          ...{ warnings, summary: [COMPLETE_SUMMARY, KUBEADM_SUMMARY] },
        }
      : {
          steps: credentialSteps(hosts, hosts[0].kubeconfig, isLocal),
          warnings,
          summary: [COMPLETE_SUMMARY],
        },
  );
}

function hasKubeadmFile({ node, recipeFiles }: KubernetesHost): boolean {
  return recipeFiles.includes(kubeadmFile(node));
}

function findAbsentControlPlanes(hosts: KubernetesHosts): readonly string[] {
  return hosts
    .filter((host) => !isPortInUse(host, API_PORT))
    .map((host) => {
      const fix =
        hasKubeadmFile(host) && needsKubeadm(host)
          ? 'add --run-kubeadm'
          : 'start Kubernetes there, and run the command again';
      return `${host.node}: no API server listens on port ${API_PORT}; ${fix}`;
    });
}

function findKubeadmErrors(hosts: KubernetesHosts): readonly string[] {
  const [first] = hosts;
  // The credential proves that the datastore holds a cluster, which new keys would lock out.
  const hasLostKeys =
    first.digests.size === 0 &&
    hosts.some(({ recipeFiles }) => recipeFiles.includes(AGENT_KUBECONFIG));
  return [
    ...hosts
      .filter((host) => !hasKubeadmFile(host))
      .map(
        ({ node }) =>
          `${node}: ${kubeadmFile(node)} does not exist; on a replacement node, run crm setup node first, and otherwise omit --run-kubeadm`,
      ),
    ...findProgramErrors(hosts, ['kubeadm', 'kubelet', 'kubectl']),
    ...findKeyErrors(hosts, false),
    ...(hasLostKeys
      ? [
          `Kubernetes has run on this datastore, but neither node has its keys; restore ${KUBEADM_PKI} from a backup`,
        ]
      : []),
  ];
}
