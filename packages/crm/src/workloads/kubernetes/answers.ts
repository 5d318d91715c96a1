/** The answers of `crm setup kubernetes`. The datastore determines which of them are certain to be present. */
import type { AnswersTo, Given } from '../common/answers.ts';

export const KUBERNETES_OPTIONS = {
  /** The first one is the endpoint that the nodes use. */
  address: 'commas',
  datastore: ['etcd', 'kine', 'existing'],
  data: 'text',
  port: 'text',
  distribution: ['kubeadm', 'k3s'],
  kubeconfig: 'text',
  name: 'text',
  disk: 'commas',
  datastoreAddress: 'text',
  replicationNetwork: 'text',
  runKubeadm: 'flag',
  kubeadmPatches: 'text',
  ignorePreflightErrors: 'commas',
  podSubnet: 'text',
  serviceSubnet: 'text',
  nodeMap: 'commas',
  password: 'text',
} as const;

type Answered<Asked extends keyof typeof KUBERNETES_OPTIONS> = AnswersTo<
  typeof KUBERNETES_OPTIONS,
  Asked | 'name'
>;

export type NewClusterAnswers = Answered<
  'address' | 'distribution' | 'datastoreAddress' | 'podSubnet' | 'serviceSubnet'
>;

export type KineAnswers = NewClusterAnswers & Answered<'data' | 'password' | 'port'>;

export type KubernetesAnswers =
  | (Answered<never> & { readonly datastore: 'existing' })
  | (NewClusterAnswers & { readonly datastore: 'etcd' })
  | (KineAnswers & { readonly datastore: 'kine' });

export type KubernetesOptions = Given<KubernetesAnswers>;
