/** Reads the options of `crm setup kubernetes` back from the cluster and from kubeadm's configuration. */
import { fail } from '@holdfast/base';
import { canonicalAddress } from '@holdfast/base/addresses';
import type { XmlElement } from '@holdfast/cib';
import { findKeyErrors } from './checks.ts';
import { AGENT_KUBECONFIG, API_PORT, K3S_SERVER, kubeadmFile } from './files.ts';
import { isPortInUse, type KubernetesHosts } from './hosts.ts';
import { needsKubeadm } from './kubeadm-run.ts';
import { kubernetesNodeName } from './questions.ts';
import type { RecipeNode } from '../../change/nodes.ts';
import { configuredAddresses } from '../common/address-list.ts';
import type { Pair, RecipeCompletion } from '../common/plan.ts';
import { setupsIn } from '../common/setups.ts';
import { databaseSettings } from '../postgres/inspect.ts';
import {
  agentOf,
  editAdvice,
  EQUAL,
  type FinishedSetup,
  parameterOf,
  type Setting,
  type Settings,
  valueSetting,
} from '../common/setting.ts';
import { volumeSettings } from '../volume/inspect.ts';
import { givenKeys } from '../common/answers.ts';
import type { KubernetesAnswers, KubernetesOptions } from './answers.ts';

const UNSTORED = [
  'data',
  'runKubeadm',
  'kubeconfig',
  'kubeadmPatches',
  'ignorePreflightErrors',
] as const;

/** A pair has at most one such setup, whatever its name. */
export function readKubernetesSetup(context: Pair): FinishedSetup<KubernetesAnswers> | undefined {
  const { cib, nodes } = context;
  const name = setupsIn(cib).find(
    (each) => parameterOf(cib, `${each.name}-node`, 'kubeconfig') === AGENT_KUBECONFIG,
  )?.name;
  if (name === undefined) return undefined;
  const agent = `${name}-node`;
  const isK3s = parameterOf(cib, agent, 'shared_files')?.includes(K3S_SERVER) === true;
  const fullMap = (nodeMap: readonly string[]): readonly string[] =>
    nodes.map((node) => `${node.name}:${kubernetesNodeName({ nodeMap }, node.name)}`);
  const addresses = configuredAddresses(cib, name).map(({ ip }) => ip);
  return {
    name,
    settings: {
      ...datastoreSettings(context, name),
      address: valueSetting<readonly string[]>(addresses.length === 0 ? undefined : addresses, {
        normalize: (list) => list.map(canonicalAddress).join(),
      }),
      distribution: valueSetting(isK3s ? 'k3s' : 'kubeadm'),
      nodeMap: valueSetting<readonly string[]>(
        fullMap([parameterOf(cib, agent, 'node_map') ?? '']),
        {
          normalize: (map) => fullMap(map).join(),
          fix: editAdvice(agent),
        },
      ),
      podSubnet: subnetSetting(nodes[0], /^[^#\n]*\bpodSubnet: *["']?([\w.:/]+)/m),
      serviceSubnet: subnetSetting(nodes[0], /^[^#\n]*\bserviceSubnet: *["']?([\w.:/]+)/m),
    },
    // The options of k3s are only printed.
    unstored: isK3s ? [...UNSTORED, 'podSubnet', 'serviceSubnet'] : UNSTORED,
  };
}

/**
 * Returns an empty plan if a repeated command has nothing to complete. The command without settings always installs
 * the credential again, because that is how a rejected one is replaced.
 */
export function emptyCompletion(
  hosts: KubernetesHosts,
  given: KubernetesOptions,
): RecipeCompletion | undefined {
  if (givenKeys(given).every((key) => key === 'kubeconfig')) return undefined;
  const runsKubeadm = given.runKubeadm === true;
  if (runsKubeadm && hosts.some(needsKubeadm)) return undefined;
  if (hosts.every(({ recipeFiles }) => recipeFiles.includes(AGENT_KUBECONFIG)))
    return { steps: [], summary: [], warnings: findKeyErrors(hosts, false) };
  if (runsKubeadm || given.datastore === 'existing') return undefined;
  const warnings = hosts
    .filter((host) => !isPortInUse(host, API_PORT))
    .map(({ node }) => `${node}: Kubernetes does not run yet; when it does, run the command again`);
  return warnings.length === 0 ? undefined : { steps: [], summary: [], warnings };
}

function datastoreSettings(context: Pair, name: string): Settings<KubernetesAnswers> {
  const { cib } = context;
  // `existing` accepts any datastore, including one that an earlier setup has created.
  const kind =
    (current: string): Setting =>
    (requested) =>
      requested === 'existing' ? EQUAL : valueSetting(current)(requested);
  if (agentOf(cib, `${name}-db`) === 'postgres')
    return {
      ...databaseSettings(
        context,
        `${name}-db`,
        [`${name}-kine`].filter((id) => agentOf(cib, id) === 'kine'),
      ),
      datastore: kind('kine'),
      datastoreAddress: fixedAddress(cib, `${name}-db`),
    };
  return {
    ...volumeSettings(context, `${name}-etcd`),
    datastore: kind(agentOf(cib, `${name}-etcd-service`) === undefined ? 'existing' : 'etcd'),
    datastoreAddress: fixedAddress(cib, `${name}-etcd`),
  };
}

/** The address is also in certificates, so a change of the resource alone would break Kubernetes. */
function fixedAddress(cib: XmlElement, name: string): Setting {
  return valueSetting(parameterOf(cib, `${name}-address`, 'ip'), { normalize: canonicalAddress });
}

function subnetSetting({ name, access }: RecipeNode, pattern: RegExp): Setting {
  return async (requested) => {
    const file = await access.readFile(kubeadmFile(name));
    if (!file.ok) return fail(`${name}: ${file.fault}`);
    return valueSetting(pattern.exec(file.value?.toString('utf8') ?? '')?.[1])(requested);
  };
}
