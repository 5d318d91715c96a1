/** The answers of `crm setup kubernetes`. The datastore determines which of them are certain to be present. */
import type { Distribution } from './files.ts';
import type { Given, OptionForms } from '../common/answers.ts';
import type { VolumeAnswers } from '../volume/answers.ts';
import type { DatabaseAnswers } from '../postgres/questions.ts';

type Options = VolumeAnswers & {
  readonly name: string;
} & Given<{
    address: string;
    distribution: Distribution;
    datastoreAddress: string;
    port: string;
    password: string;
    podSubnet: string;
    serviceSubnet: string;
    runKubeadm: true;
    kubeadmPatches: string;
    ignorePreflightErrors: readonly string[];
    /** Each entry is `NODE:NAME`. */
    nodeMap: readonly string[];
    kubeconfig: string;
  }>;

export type NewClusterAnswers = Options & {
  readonly address: string;
  readonly distribution: Distribution;
  readonly datastoreAddress: string;
  readonly podSubnet: string;
  readonly serviceSubnet: string;
};

export type KineAnswers = NewClusterAnswers & DatabaseAnswers;

export type KubernetesAnswers =
  | (Options & { readonly datastore: 'existing' })
  | (NewClusterAnswers & { readonly datastore: 'etcd' })
  | (KineAnswers & { readonly datastore: 'kine' });

export type KubernetesOptions = Given<KubernetesAnswers>;

export const KUBERNETES_OPTIONS: OptionForms<KubernetesAnswers> = {
  address: 'text',
  datastore: 'text',
  data: 'text',
  port: 'text',
  distribution: 'text',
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
};
