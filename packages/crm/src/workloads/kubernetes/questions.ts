/** The questions of `crm setup kubernetes`. */
import { isIP } from 'node:net';
import type { SetupAnswers, SetupQuestion } from '@holdfast/bootstrap';
import { ADDRESS_QUESTION } from '../common/address.ts';
import { nameQuestion } from '../common/objects.ts';
import { PASSWORD_OPTION } from '../common/plan.ts';
import { volumeQuestions } from '../service/questions.ts';
import { NETWORK_OPTION } from '../common/replication/network.ts';
import { postgresQuestions } from '../postgres/recipe.ts';

export const KUBERNETES_NAME = /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/;
/** The names of the datastore's resources have a suffix. */
const NAME_LENGTH_MAX = 27;

/** The smallest subnets for IPv4 and IPv6. Each node gets a /24 or a /64 for its Pods. */
const PREFIX_MAX: Readonly<Record<string, readonly [number, number]>> = {
  Pod: [23, 63],
  Service: [28, 124],
};

const DATASTORE_QUESTION: SetupQuestion = {
  ...{ option: 'datastore', text: 'Where does Kubernetes store its objects?', proposal: 'etcd' },
  choices: [
    { word: 'etcd', help: 'etcd on a replicated disk' },
    { word: 'kine', help: 'Kine on PostgreSQL with a standby' },
    { word: 'existing', help: 'Kubernetes already runs; leave its datastore unchanged' },
  ],
};

const DISTRIBUTION_QUESTION: SetupQuestion = {
  ...{ option: 'distribution', text: 'Kubernetes distribution', proposal: 'kubeadm' },
  choices: [
    { word: 'kubeadm', help: 'write the configuration for kubeadm' },
    { word: 'k3s', help: 'print the options for k3s' },
  ],
};

const API_QUESTION = { ...ADDRESS_QUESTION, text: 'Unused IP address for the Kubernetes API' };

export function kubernetesQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const { datastore = 'etcd', distribution = 'kubeadm' } = answers;
  const isGiven = ({ option }: SetupQuestion): boolean => answers[option] !== undefined;
  const name = nameQuestion('kubernetes');
  const questions: readonly SetupQuestion[] = [
    DATASTORE_QUESTION,
    ...(datastore === 'existing'
      ? [API_QUESTION, pathQuestion('kubeconfig')].filter(isGiven)
      : [
          ...[DISTRIBUTION_QUESTION, API_QUESTION],
          ...datastoreQuestions(nodes, answers),
          ...subnetQuestions(answers),
          ...(distribution === 'kubeadm' ? KUBEADM_OPTIONS.filter(isGiven) : []),
        ]),
    ...[
      { option: 'node-map', text: 'Node names', check: (map: string) => checkNodeMap(nodes, map) },
    ].filter(isGiven),
    {
      ...name,
      check: (answer) =>
        answer.length > NAME_LENGTH_MAX
          ? `use at most ${NAME_LENGTH_MAX} characters`
          : name.check?.(answer),
    },
  ];
  if (answers['datastore'] === undefined) return questions;
  const selection = `--datastore ${datastore}${datastore === 'existing' ? '' : ` --distribution ${distribution}`}`;
  const unused = Object.keys(answers).filter((option) =>
    questions.every((each) => each.option !== option),
  );
  return [
    ...questions,
    ...unused.map((option) => ({
      ...{ option, text: option, isSecret: option === PASSWORD_OPTION },
      check: () => `this option does not apply to ${selection}`,
    })),
  ];
}

function datastoreQuestions(
  nodes: readonly string[],
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const inherited =
    answers['datastore'] === 'kine'
      ? postgresQuestions(nodes, answers)
      : volumeQuestions(nodes, answers);
  return [
    {
      option: 'datastore-address',
      text: 'Unused IP address for the datastore',
      check: (answer) =>
        answer === answers['address']
          ? 'the datastore and the API need different addresses'
          : ADDRESS_QUESTION.check?.(answer),
    },
    ...inherited
      .filter(({ option }) =>
        ['disk', 'data', 'port', NETWORK_OPTION, PASSWORD_OPTION].includes(option),
      )
      .map((each) =>
        each.option === 'data' ? { ...each, proposal: 'new', isSettled: true } : each,
      ),
  ];
}

/** The proposals are the defaults of k3s, and those of kubeadm and Flannel. */
function subnetQuestions({ address, distribution }: SetupAnswers): readonly SetupQuestion[] {
  const family = isIP(address ?? '');
  const ipv4 =
    distribution === 'k3s' ? ['10.42.0.0/16', '10.43.0.0/16'] : ['10.244.0.0/16', '10.96.0.0/12'];
  const proposals = family === 6 ? ['fd00:10:244::/56', 'fd00:10:96::/112'] : ipv4;
  return ['Pod', 'Service'].map((kind, index) => ({
    ...{
      option: `${kind.toLowerCase()}-subnet`,
      text: `Subnet for ${kind}s`,
      proposal: proposals[index],
      isSettled: true,
    },
    check: (answer) => {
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

function pathQuestion(option: string): SetupQuestion {
  return {
    option,
    text: 'Path',
    check: (path) => (/^\/\P{Cc}*$/u.test(path) ? undefined : 'expected an absolute path'),
  };
}

const KUBEADM_OPTIONS: readonly SetupQuestion[] = [
  { option: 'run-kubeadm', text: 'Run kubeadm?' },
  pathQuestion('kubeadm-patches'),
  {
    option: 'ignore-preflight-errors',
    text: 'Checks that kubeadm ignores',
    check: (list) =>
      list.split(',').every((name) => /^[\w.-]+$/.test(name) && name.toLowerCase() !== 'all')
        ? undefined
        : 'expected the names of single checks, such as NumCPU,Mem',
  },
];

function nodeMapEntries(map: string): readonly (readonly string[])[] {
  return map.split(/[;,]/).map((entry) => entry.trim().split(/[:=]/));
}

function checkNodeMap(nodes: readonly string[], map: string): string | undefined {
  const isValid = nodeMapEntries(map).every(
    ([node = '', name = '', extra]) =>
      nodes.includes(node) && KUBERNETES_NAME.test(name) && extra === undefined,
  );
  if (!isValid)
    return `expected ${nodes.map((node) => `${node}:NAME`).join(',')}, where each NAME is a lowercase DNS name`;
  const names = nodes.flatMap((node) => [
    ...new Set([node.toLowerCase(), kubernetesNodeName({ 'node-map': map }, node)]),
  ]);
  return new Set(names).size === names.length
    ? undefined
    : "each node needs its own name, which is not the other node's";
}

export function kubernetesNodeName(answers: SetupAnswers, node: string): string {
  return (
    nodeMapEntries(answers['node-map'] ?? '').find(([name]) => name === node)?.[1] ??
    node.toLowerCase()
  );
}

/** Returns `--node-map` in the format of the agent's parameter. */
export function nodeMapParameter({ 'node-map': map }: SetupAnswers): string | undefined {
  return map === undefined
    ? undefined
    : nodeMapEntries(map)
        .map((entry) => entry.join(':'))
        .join(';');
}
