/** The questions of `crm setup kubernetes`. */
import { isIP } from 'node:net';
import { ADDRESS_QUESTION, ADDRESSES_QUESTION } from '../common/address.ts';
import { nameQuestion } from '../common/objects.ts';
import { databaseQuestion, PASSWORD_QUESTION, PORT_QUESTION } from '../postgres/questions.ts';
import { givenKeys, ifGiven, type Question, type Questions, refused } from '../common/answers.ts';
import type { KubernetesAnswers, KubernetesOptions } from './answers.ts';
import { diskQuestion, filesystemQuestion } from '../volume/answers.ts';
import { networkQuestions } from '../common/replication/network.ts';

export const KUBERNETES_NAME = /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/;
/** The names of the datastore's resources have a suffix. */
const NAME_LENGTH_MAX = 27;

/** The smallest subnets for IPv4 and IPv6. Each node gets a /24 or a /64 for its Pods. */
const PREFIX_MAX: Readonly<Record<string, readonly [number, number]>> = {
  Pod: [23, 63],
  Service: [28, 124],
};

const DATASTORE_QUESTION: Question<KubernetesAnswers> = {
  option: 'datastore',
  text: 'Where does Kubernetes store its objects?',
  proposal: 'etcd',
  choices: [
    { word: 'etcd', help: 'etcd on a replicated disk' },
    { word: 'kine', help: 'Kine on PostgreSQL with a standby' },
    { word: 'existing', help: 'Kubernetes already runs; leave its datastore unchanged' },
  ],
};

const DISTRIBUTION_QUESTION: Question<KubernetesAnswers> = {
  option: 'distribution',
  text: 'Kubernetes distribution',
  proposal: 'kubeadm',
  choices: [
    { word: 'kubeadm', help: 'write the configuration for kubeadm' },
    { word: 'k3s', help: 'print the options for k3s' },
  ],
};

const API_QUESTION = { ...ADDRESSES_QUESTION, text: 'Unused IP address for the Kubernetes API' };

export function kubernetesQuestions(
  nodes: readonly string[],
  answers: KubernetesOptions,
): Questions<KubernetesAnswers> {
  const { datastore = 'etcd', distribution = 'kubeadm' } = answers;
  const name = nameQuestion('kubernetes');
  const questions: Questions<KubernetesAnswers> = [
    DATASTORE_QUESTION,
    ...(datastore === 'existing'
      ? ifGiven(answers, [API_QUESTION, pathQuestion('kubeconfig')])
      : [
          ...[DISTRIBUTION_QUESTION, API_QUESTION],
          ...datastoreQuestions(nodes, answers),
          ...subnetQuestions(answers),
          ...(distribution === 'kubeadm' ? ifGiven(answers, KUBEADM_OPTIONS) : []),
        ]),
    ...ifGiven(answers, [nodeMapQuestion(nodes)]),
    {
      ...name,
      check: (answer: string) =>
        answer.length > NAME_LENGTH_MAX
          ? `use at most ${NAME_LENGTH_MAX} characters`
          : name.check?.(answer),
    },
  ];
  if (answers.datastore === undefined) return questions;
  const selection = `--datastore ${datastore}${datastore === 'existing' ? '' : ` --distribution ${distribution}`}`;
  const unused = givenKeys(answers).filter((key) =>
    questions.every(({ option }) => option !== key),
  );
  return [...questions, ...refused(answers, unused, `this option does not apply to ${selection}`)];
}

function datastoreQuestions(
  nodes: readonly string[],
  answers: KubernetesOptions,
): Questions<KubernetesAnswers> {
  const settled = { proposal: 'new', isSettled: true };
  return [
    {
      option: 'datastoreAddress',
      text: 'Unused IP address for the datastore',
      check: (answer) =>
        answers.address?.includes(answer) === true
          ? 'the datastore and the API need different addresses'
          : ADDRESS_QUESTION.check?.(answer),
    },
    ...(answers.datastore === 'kine'
      ? [{ ...databaseQuestion(nodes), ...settled }, PASSWORD_QUESTION, PORT_QUESTION]
      : [diskQuestion(nodes), { ...filesystemQuestion(nodes), ...settled }]),
    ...networkQuestions(nodes, answers),
  ];
}

/** The proposals are the defaults of k3s, and those of kubeadm and Flannel. */
function subnetQuestions({
  address,
  distribution,
}: KubernetesOptions): Questions<KubernetesAnswers> {
  const family = isIP(address?.[0] ?? '');
  const ipv4 =
    distribution === 'k3s' ? ['10.42.0.0/16', '10.43.0.0/16'] : ['10.244.0.0/16', '10.96.0.0/12'];
  const proposals = family === 6 ? ['fd00:10:244::/56', 'fd00:10:96::/112'] : ipv4;
  const kinds = [
    ['podSubnet', 'Pod'],
    ['serviceSubnet', 'Service'],
  ] as const;
  return kinds.map(([option, kind], index) => ({
    option,
    text: `Subnet for ${kind}s`,
    proposal: proposals[index],
    isSettled: true,
    check: (answer: string) => {
      const [, ip = '', prefix] = /^([^%]+)\/(\d{1,3})$/.exec(answer) ?? [];
      const isValid =
        isIP(ip) !== 0 &&
        [0, isIP(ip)].includes(family) &&
        Number(prefix) <= (PREFIX_MAX[kind]?.[isIP(ip) === 4 ? 0 : 1] ?? 0);
      return isValid
        ? undefined
        : `expected a subnet that is large enough for both nodes, such as ${proposals[index] ?? ''}`;
    },
  }));
}

function pathQuestion(option: 'kubeconfig' | 'kubeadmPatches'): Question<KubernetesAnswers> {
  return {
    option,
    text: 'Path',
    check: (path: string) => (/^\/\P{Cc}*$/u.test(path) ? undefined : 'expected an absolute path'),
  };
}

const KUBEADM_OPTIONS: Questions<KubernetesAnswers> = [
  { option: 'runKubeadm', text: 'Run kubeadm?' },
  pathQuestion('kubeadmPatches'),
  {
    option: 'ignorePreflightErrors',
    text: 'Checks that kubeadm ignores',
    check: (list) =>
      list.every((name) => /^[\w.-]+$/.test(name) && name.toLowerCase() !== 'all')
        ? undefined
        : 'expected the names of single checks, such as NumCPU,Mem',
  },
];

function nodeMapQuestion(nodes: readonly string[]): Question<KubernetesAnswers> {
  return { option: 'nodeMap', text: 'Node names', check: (map) => checkNodeMap(nodes, map) };
}

/** As in the agent's parameter, semicolons also separate entries. */
function nodeMapEntries(map: readonly string[]): readonly (readonly string[])[] {
  return map.flatMap((each) => each.split(/[;,]/)).map((entry) => entry.trim().split(/[:=]/));
}

function checkNodeMap(nodes: readonly string[], nodeMap: readonly string[]): string | undefined {
  const isValid = nodeMapEntries(nodeMap).every(
    ([node = '', name = '', extra]) =>
      nodes.includes(node) && KUBERNETES_NAME.test(name) && extra === undefined,
  );
  if (!isValid)
    return `expected ${nodes.map((node) => `${node}:NAME`).join(',')}, where each NAME is a lowercase DNS name`;
  const names = nodes.flatMap((node) => [
    ...new Set([node.toLowerCase(), kubernetesNodeName({ nodeMap }, node)]),
  ]);
  return new Set(names).size === names.length
    ? undefined
    : "each node needs its own name, which is not the other node's";
}

export function kubernetesNodeName(answers: KubernetesOptions, node: string): string {
  return (
    nodeMapEntries(answers.nodeMap ?? []).find(([name]) => name === node)?.[1] ?? node.toLowerCase()
  );
}

/** Returns `--node-map` in the format of the agent's parameter. */
export function nodeMapParameter({ nodeMap: map }: KubernetesOptions): string | undefined {
  return map === undefined
    ? undefined
    : nodeMapEntries(map)
        .map((entry) => entry.join(':'))
        .join(';');
}
