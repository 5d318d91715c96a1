/** What the two datastores have in common: their part of a plan, and their TLS certificates. */
import type { Result } from '@holdfast/base';
import type { CrmObject } from '../common/objects.ts';
import type { PlanningContext, RecipePlan, RecipeStep } from '../common/plan.ts';
import { PKI_DIRECTORY } from './files.ts';
import type { KubernetesHosts } from './hosts.ts';
import type { NewClusterAnswers } from './answers.ts';

export type KubernetesContext<Answers = NewClusterAnswers> = Omit<
  PlanningContext<Answers>,
  'given'
> & { readonly hosts: KubernetesHosts };

export type Datastore = {
  /** The plan of the recipe that replicates the data. */
  readonly plan: RecipePlan;
  /** Steps that write to the recipe's directory on the first node. */
  readonly fileSteps: readonly RecipeStep[];
  /** The files that these steps write. */
  readonly files: readonly string[];
  /** Objects that are added when the resources of `plan` run. */
  readonly objects: readonly CrmObject[];
  /** The URL for the API servers. An HTTPS URL needs the client certificate. */
  readonly endpoint: string;
  /** The preflight checks of kubeadm that would reject this datastore. */
  readonly ignoredChecks: readonly string[];
};

export type PlannedDatastore = Result<Datastore, readonly string[]>;

export const DATASTORE_PORT = 2379;
export const DATASTORE_TLS = {
  ca: `${PKI_DIRECTORY}/ca.crt`,
  serverCert: `${PKI_DIRECTORY}/server.crt`,
  serverKey: `${PKI_DIRECTORY}/server.key`,
  clientCert: `${PKI_DIRECTORY}/client.crt`,
  clientKey: `${PKI_DIRECTORY}/client.key`,
};
const VALID_DAYS = 20 * 365;

/** The datastore has its own authority, so that the certificate of a Kubernetes user gives no access to it. */
export function certificateStep(node: string, address: string): RecipeStep {
  const issue = (name: string, signer: string, extensions: string): readonly string[] => [
    `openssl ecparam -genkey -noout -name prime256v1 -out ${name}.key`,
    `printf '%s\\n' ${extensions} >${name}.ext`,
    `openssl req -new -key ${name}.key -subj /CN=holdfast-datastore-${name} |`,
    `  openssl x509 -req -sha256 -days ${VALID_DAYS} ${signer} -extfile ${name}.ext -out ${name}.crt`,
  ];
  const signer = '-CA ca.crt -CAkey ca.key -CAcreateserial';
  return {
    kind: 'commands',
    node,
    title: "create the datastore's TLS certificates",
    commands: [
      `umask 077; mkdir ${PKI_DIRECTORY}; cd ${PKI_DIRECTORY}`,
      ...issue(
        'ca',
        '-signkey ca.key',
        'basicConstraints=critical,CA:TRUE keyUsage=critical,keyCertSign',
      ),
      ...issue(
        'server',
        signer,
        `extendedKeyUsage=serverAuth,clientAuth subjectAltName=IP:${address},IP:127.0.0.1`,
      ),
      ...issue('client', signer, 'extendedKeyUsage=clientAuth'),
    ],
    undo: [],
  };
}
