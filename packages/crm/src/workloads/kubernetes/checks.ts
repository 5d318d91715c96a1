/** Finds the obstacles to a Kubernetes setup, other than those of its disk or database. */
import { installAdvice } from '@holdfast/base';
import { isInSubnet } from '@holdfast/base/addresses';
import { clusterOption, readCibElement, type XmlElement } from '@holdfast/cib';
import { deviceKindOf, readFencingConfig } from '@holdfast/fencing';
import { API_PORT, KUBEADM_PKI, KUBELET_PORT, KUBERNETES_DIRECTORY } from './files.ts';
import { isPortInUse, type KubernetesHost, type KubernetesHosts } from './hosts.ts';
import { KUBERNETES_NAME, kubernetesNodeName } from './questions.ts';
import type { KubernetesOptions, NewClusterAnswers } from './answers.ts';
import { optionName } from '../common/answers.ts';

/** The first version of kubeadm that reads the configuration format v1beta4. */
const KUBEADM_VERSION_MIN = '1.31';

export function isOlderVersion(version: string, than: string): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) < 0;
}

export function findProgramErrors(
  hosts: KubernetesHosts,
  names: readonly string[],
): readonly string[] {
  return names.flatMap((name) => {
    const lacking = hosts.filter(({ programs }) => !programs.has(name));
    if (lacking.length > 0)
      return lacking.map(
        ({ node, family }) =>
          `${node}: ${name} is not in PATH; ${name === 'etcd' ? installAdvice(family, name) : 'install it'}`,
      );
    const paths = new Set(hosts.map(({ programs }) => programs.get(name)));
    if (['etcd', 'kine'].includes(name) && paths.size > 1)
      return [
        `the nodes have ${[...paths].join(' and ')}, but a resource has one path; install ${name} in the same directory on both`,
      ];
    const [one, other] = hosts.map(
      ({ versions }) => /\d+\.\d+/.exec(versions.get(name) ?? '')?.[0],
    );
    const found = hosts.map(
      ({ node, versions }) => `${versions.get(name) ?? 'unknown'} on ${node}`,
    );
    return one === other
      ? []
      : [
          `the version of ${name} is ${found.join(' and ')}; install the same version on both nodes`,
        ];
  });
}

/** A node without a control plane may lack keys, because it receives them when it joins. */
export function findKeyErrors(
  [one, other]: KubernetesHosts,
  isComplete: boolean,
): readonly string[] {
  const paths = new Set([...one.digests.keys(), ...other.digests.keys()]);
  return [...paths]
    .filter(
      (path) =>
        one.digests.get(path) !== other.digests.get(path) &&
        (isComplete || other.digests.has(path)),
    )
    .map((path) => {
      const lacking = [one, other].find(({ digests }) => !digests.has(path));
      const problem =
        lacking === undefined
          ? `differs between ${one.node} and ${other.node}`
          : `is missing on ${lacking.node}`;
      return `${path} ${problem}, so tokens, certificates or Secrets would be rejected after a failover; copy the file from the node on which Kubernetes was created, and restart the other node's control plane`;
    });
}

/** Checks hosts on which the recipe prepares a new Kubernetes cluster. */
export function findNewClusterErrors(
  hosts: KubernetesHosts,
  answers: NewClusterAnswers,
): readonly string[] {
  const isKubeadm = answers.distribution === 'kubeadm';
  const version = hosts[0].versions.get('kubeadm') ?? KUBEADM_VERSION_MIN;
  const { podSubnet: pods, serviceSubnet: services, kubeadmPatches: patches } = answers;
  return [
    ...hosts.flatMap((host) => findHostErrors(host, answers)),
    ...findProgramErrors(hosts, isKubeadm ? ['kubeadm'] : []),
    ...findKeyErrors(hosts, false),
    ...applicable([
      [
        isKubeadm && isOlderVersion(version, KUBEADM_VERSION_MIN),
        `kubeadm ${version} is too old; install ${KUBEADM_VERSION_MIN} or later`,
      ],
      [
        overlaps(pods, services),
        `--pod-subnet ${pods} overlaps --service-subnet ${services}; change one of them`,
      ],
      [
        patches !== undefined && !hosts[0].hasPatches,
        `${hosts[0].node}: --kubeadm-patches ${patches ?? ''} is not a directory; create it`,
      ],
    ]),
  ];
}

function findHostErrors(host: KubernetesHost, answers: NewClusterAnswers): readonly string[] {
  const { node, installation, recipeFiles, subnets } = host;
  if (installation !== '')
    return [
      `${node}: Kubernetes is already set up (${installation}), and a new datastore would be empty; use --datastore existing, or remove that installation`,
    ];
  const overlapping = (['podSubnet', 'serviceSubnet'] as const).flatMap((option) => {
    const subnet = answers[option];
    const own = subnets.find((each) => overlaps(each, subnet));
    return own === undefined
      ? []
      : [`the network ${own} overlaps ${subnet}; choose another --${optionName(option)}`];
  });
  return [
    ...overlapping,
    ...applicable([
      [
        recipeFiles.length > 0,
        `${KUBERNETES_DIRECTORY} contains the files of an earlier setup; move that directory away`,
      ],
      [
        isPortInUse(host, API_PORT),
        `another program listens on port ${API_PORT}, which the API server needs; stop it`,
      ],
      [
        isPortInUse(host, KUBELET_PORT),
        `a kubelet listens on port ${KUBELET_PORT}; use --datastore existing, or remove that installation`,
      ],
      [
        !KUBERNETES_NAME.test(kubernetesNodeName(answers, node)),
        `Kubernetes does not accept this node name; add --node-map ${node}:NAME`,
      ],
    ]),
  ].map((error) => `${node}: ${error}`);
}

/** Checks hosts on which Kubernetes runs. The first host has the administrator's kubeconfig, if either has. */
export function findRunningClusterErrors(
  hosts: KubernetesHosts,
  answers: KubernetesOptions,
): readonly string[] {
  const [{ node, kubeconfig, apiError, programs }] = hosts;
  if (kubeconfig === '')
    return [
      `neither node has ${answers.kubeconfig ?? "an administrator's kubeconfig"}; start Kubernetes, or name the file with --kubeconfig`,
    ];
  if (!programs.has('kubectl') && !programs.has('k3s'))
    return [`${node}: kubectl is not in PATH; install it`];
  const { address } = answers;
  return [
    ...applicable([
      [
        apiError !== '',
        `${node}: the API cannot be used with ${kubeconfig}: ${apiError}; check that Kubernetes runs`,
      ],
    ]),
    ...findKeyErrors(
      hosts,
      hosts.every((host) => isPortInUse(host, API_PORT)),
    ),
    ...(address === undefined ? [] : hosts).flatMap((host) =>
      applicable([
        [
          !isPortInUse(host, API_PORT, '*'),
          `${host.node}: no API server listens on port ${API_PORT} of all addresses; start one, or omit --address`,
        ],
        [
          host.unlistedAddresses.length > 0,
          `${host.node}: the API server's certificate does not name ${host.unlistedAddresses.join(', ')}; add it to certSANs and create the certificate again`,
        ],
      ]),
    ),
  ];
}

/** Warns of what would keep the agent from releasing Pods in a cluster that the recipe has not prepared. */
export function findAgentWarnings(
  hosts: KubernetesHosts,
  answers: KubernetesOptions,
  hasLocalApi: boolean,
): readonly string[] {
  const [{ server, nodeNames, digests }] = hosts;
  const short = (name: string): string => name.replace(/\..*/, '');
  const target = URL.canParse(server) ? new URL(server).hostname.replace(/[[\]]/g, '') : '';
  const [holder, other] = hosts.filter(
    ({ node, subnets }) =>
      short(target) === short(node) || subnets.some((each) => each.startsWith(`${target}/`)),
  );
  return applicable([
    [
      digests.size === 0,
      'no keys of kubeadm, k3s or RKE2 were found, so none were compared; list those of your distribution in the parameter shared_files',
    ],
    [
      !hasLocalApi && holder !== undefined && other === undefined,
      `the agents will use ${server}, which is on ${holder?.node ?? ''}; unless that address fails over, the Pods of that node cannot be released`,
    ],
    ...hosts.map(
      ({ node }) =>
        [
          !nodeNames.map(short).includes(short(kubernetesNodeName(answers, node))),
          `Kubernetes has no node named ${kubernetesNodeName(answers, node)}, so the Pods of ${node} would not be released; add --node-map ${node}:NAME`,
        ] as const,
    ),
  ]);
}

export function findHostWarnings(
  { node, hasSwap, localDatastore, installation, digests }: KubernetesHost,
  answers: KubernetesOptions,
): readonly string[] {
  return applicable([
    [
      hasSwap && installation === '' && answers.distribution === 'kubeadm',
      `${node}: swap is on, and by default the kubelet then refuses to start; run swapoff -a, and remove swap from /etc/fstab`,
    ],
    [
      answers.data === node && answers.distribution === 'kubeadm' && digests.size === 0,
      `${node}: if the kept data contains a Kubernetes cluster, restore its keys in ${KUBEADM_PKI} first; new keys would invalidate its tokens and certificates`,
    ],
    [
      localDatastore !== '',
      `${node}: Kubernetes runs its own datastore here (${localDatastore}); unless that is an etcd with at least three members, the API stops when ${node} fails, and no Pod can move`,
    ],
  ]);
}

export function findFencingWarnings(cib: XmlElement, agent: string): readonly string[] {
  const { configuration } = readCibElement(cib).cib;
  const kinds = readFencingConfig(configuration).devices.map(deviceKindOf);
  return applicable([
    [
      kinds.includes('sbd') || clusterOption(configuration, 'stonith-watchdog-timeout') !== 0,
      `fencing by SBD or a watchdog releases no Pods unless you set trust_watchdog=true on ${agent}; see crm ra info ocf:holdfast:kubernetes`,
    ],
    [
      kinds.includes('fabric'),
      'fencing by a storage or network device releases no Pods, because it does not stop them; use a power device',
    ],
  ]);
}

function applicable(checks: readonly (readonly [boolean, string])[]): readonly string[] {
  return checks.filter(([applies]) => applies).map(([, text]) => text);
}

function overlaps(one: string, other: string): boolean {
  const start = (subnet: string): string => subnet.replace(/\/.*/, '');
  return isInSubnet(start(one), other) || isInSubnet(start(other), one);
}
