/** Plans Kine on the PostgreSQL pair of `crm setup postgres`. */
import { fail, ok, SECRET_IN_FILE } from '@holdfast/base';
import { primitiveObject } from '../objects.ts';
import type { RecipePlan } from '../plan.ts';
import { POSTGRES_RECIPE } from '../postgres/recipe.ts';
import { findProgramErrors } from './checks.ts';
import {
  certificateStep,
  type Datastore,
  DATASTORE_PORT,
  DATASTORE_TLS,
  type KubernetesContext,
  type PlannedDatastore,
} from './datastore.ts';
import { freePort, hostAndPort } from './hosts.ts';

export async function planKine(context: KubernetesContext): Promise<PlannedDatastore> {
  const { hosts, answers } = context;
  const { 'datastore-address': address = '', name = '', distribution } = answers;
  const errors = findProgramErrors(hosts, distribution === 'k3s' ? [] : ['kine', 'openssl']);
  const database = await POSTGRES_RECIPE.plan({
    ...context,
    answers: { ...answers, address, name: `${name}-db`, synchronous: 'yes' },
  });
  if (!database.ok) return fail([...errors, ...database.fault]);
  return errors.length > 0 ? fail(errors) : ok(kineDatastore(context, database.value));
}

export function kineDatastore(
  { cib, hosts, answers }: Omit<KubernetesContext, 'nodes'>,
  plan: RecipePlan,
): Datastore {
  const { 'datastore-address': address = '', name = '', port = '', distribution } = answers;
  const database = `${hostAndPort(address, port)}/kubernetes`;
  // k3s contains Kine.
  if (distribution === 'k3s')
    return {
      plan,
      fileSteps: [],
      files: [],
      objects: [],
      ignoredChecks: [],
      endpoint: `postgres://postgres:PASSWORD@${database}`,
    };
  const [{ node, programs }] = hosts;
  const id = `${name}-kine`;
  const listener = `127.0.0.1:${freePort(hosts, DATASTORE_PORT)}`;
  return {
    plan: { ...plan, steps: [{ kind: 'secret', resource: id }, ...plan.steps] },
    fileSteps: [certificateStep(node, address)],
    files: Object.values(DATASTORE_TLS),
    objects: [
      primitiveObject(cib, {
        id,
        agent: 'ocf:holdfast:kine',
        parameters: {
          program: programs.get('kine'),
          endpoint: `postgres://postgres@${database}`,
          password: SECRET_IN_FILE,
          listen_address: listener,
          cert_file: DATASTORE_TLS.serverCert,
          key_file: DATASTORE_TLS.serverKey,
          client_ca_file: DATASTORE_TLS.ca,
          stop_timeout: '2s',
        },
        operations: [
          ['start', 60],
          ['stop', 60],
          ['monitor', 20, 'interval=10s', 'OCF_CHECK_LEVEL=10'],
        ],
      }),
      ['clone', `${id}s`, id],
      ['order', `${id}-after-address`, 'Mandatory:', `${name}-db-address`, `${id}s`],
    ],
    endpoint: `https://${listener}`,
    ignoredChecks: ['ExternalEtcdVersion'],
  };
}
