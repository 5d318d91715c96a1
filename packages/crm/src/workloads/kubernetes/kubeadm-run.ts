/** Runs kubeadm on the nodes that have no control plane yet. */
import { shellLine } from '@holdfast/base';
import type { RecipeStep } from '../common/plan.ts';
import { KUBEADM_PKI, kubeadmFile, SHARED_KEYS, UNFINISHED_MARK } from './files.ts';
import { FIND_PROGRAMS, type KubernetesHost, type KubernetesHosts } from './hosts.ts';
import { JOIN_DIRECTORY } from './kubeadm-configuration.ts';
import { COPY_FUNCTIONS } from '../common/copy-tree.ts';

/** These checks fail on what an interrupted run has left behind. kubeadm keeps the keys of that run. */
const REPEAT_CHECKS = [
  ...['apiserver', 'controller-manager', 'scheduler'].map(
    (name) => `FileAvailable--etc-kubernetes-manifests-kube-${name}.yaml`,
  ),
  ...['', 'bootstrap-'].map((prefix) => `FileAvailable--etc-kubernetes-${prefix}kubelet.conf`),
  ...[6443, 10_250, 10_257, 10_259].map((port) => `Port-${port}`),
].join(',');

/** Names the setup that has run kubeadm on this node. Only that setup may reset the node. */
const OWNER_MARK = '/etc/kubernetes/holdfast-setup';

export function needsKubeadm({ installation }: KubernetesHost): boolean {
  return installation === '' || installation === UNFINISHED_MARK;
}

/** The first host creates the cluster, unless it already has a control plane. */
export function kubeadmRunSteps(
  [first, second]: KubernetesHosts,
  stamp: string,
): readonly RecipeStep[] {
  const join: readonly RecipeStep[] = [
    {
      kind: 'copy',
      node: first.node,
      path: KUBEADM_PKI,
      files: SHARED_KEYS.kubeadm,
      isPartial: true,
    },
    kubeadmStep(second.node, 'join', stamp),
  ];
  return [
    ...(needsKubeadm(first) ? [kubeadmStep(first.node, 'init', stamp)] : []),
    ...(needsKubeadm(second) ? join : []),
  ];
}

function kubeadmStep(node: string, action: 'init' | 'join', stamp: string): RecipeStep {
  const config = shellLine('--config', kubeadmFile(node));
  const saved = `/etc/kubernetes.undone-${stamp}`;
  const discovery = [
    `trap 'rm -rf ${JOIN_DIRECTORY}' EXIT`,
    `kubeadm init phase kubeconfig admin ${config} --kubeconfig-dir ${JOIN_DIRECTORY}`,
  ];
  return {
    kind: 'commands',
    node,
    title: `run kubeadm ${action} (a rollback runs kubeadm reset)`,
    commands: [
      FIND_PROGRAMS,
      `if [ -e ${UNFINISHED_MARK} ]; then set -- --ignore-preflight-errors ${REPEAT_CHECKS}`,
      'elif [ -e /etc/kubernetes/kubelet.conf ]; then exit 0; fi',
      ...(action === 'join' ? discovery : []),
      `kubeadm ${action} phase preflight ${config} "$@" ||`,
      `  { echo 'to ignore a check, add it to ignorePreflightErrors in' ${shellLine(kubeadmFile(node))} >&2; exit 1; }`,
      `mkdir -p /etc/kubernetes; touch ${UNFINISHED_MARK}; echo ${stamp} >${OWNER_MARK}`,
      'systemctl enable kubelet.service',
      `kubeadm ${action} ${config} "$@"`,
      `rm ${UNFINISHED_MARK}`,
    ],
    undo: [
      FIND_PROGRAMS,
      `grep -qsx ${stamp} ${OWNER_MARK} || exit 0`,
      COPY_FUNCTIONS,
      `if [ ! -e ${saved} ]; then copy_tree /etc/kubernetes ${saved}.new`,
      `  diff -rq --no-dereference /etc/kubernetes/ ${saved}.new >&2; mv ${saved}.new ${saved}; fi`,
      'kubeadm reset --force --skip-phases remove-etcd-member',
      `rm -f ${UNFINISHED_MARK} ${OWNER_MARK}`,
      `echo "warning=the keys of Kubernetes were saved in ${saved}"`,
    ],
  };
}
