/** Plans Kine on the PostgreSQL pair of `crm setup postgres`. */
import { fail, ok, SECRET_IN_FILE } from '@holdfast/base';
import { onBothNodes, probeNode } from '../../change/nodes.ts';
import { primitiveObject } from '../common/objects.ts';
import type { RecipePlan } from '../common/plan.ts';
import { findProgramErrors } from './checks.ts';
import {
  certificateStep,
  type Datastore,
  DATASTORE_PORT,
  DATASTORE_TLS,
  type KubernetesContext,
  type PlannedDatastore,
} from './datastore.ts';
import { FIND_PROGRAMS, freePort, hostAndPort } from './hosts.ts';
import { POSTGRES } from '../postgres/workload.ts';
import type { KineAnswers } from './answers.ts';

/** A wrapper script may print no help. The agent then checks at the start that Kine requires certificates. */
const PROBE = `${FIND_PROGRAMS}
timeout -k 5 20 kine --help 2>&1 | grep -o -e --endpoint -e --trusted-ca-file | emit option`;

export async function planKine(context: KubernetesContext<KineAnswers>): Promise<PlannedDatastore> {
  const { answers } = context;
  const { datastoreAddress: address, name, distribution } = answers;
  const errors = distribution === 'k3s' ? [] : await findKineErrors(context);
  const database = await POSTGRES.plan({
    ...context,
    answers: { ...answers, address: [address], name: `${name}-db`, synchronous: 'yes' },
  });
  if (!database.ok) return fail([...errors, ...database.fault]);
  return errors.length > 0 ? fail(errors) : ok(kineDatastore(context, database.value));
}

async function findKineErrors({ hosts, nodes }: KubernetesContext): Promise<readonly string[]> {
  const missing = findProgramErrors(hosts, ['kine', 'openssl']);
  if (missing.length > 0) return missing;
  const probes = await onBothNodes(nodes, (node) => probeNode(node, PROBE));
  if (!probes.ok) return [probes.fault];
  return nodes.flatMap(({ name }, index) => {
    const options = probes.value[index]?.all('option') ?? [];
    return options.length === 0 || options.includes('--trusted-ca-file')
      ? []
      : `${name}: this Kine cannot verify client certificates; install a version that supports --trusted-ca-file`;
  });
}

function kineWarnings(answers: KineAnswers): readonly string[] {
  const { data, distribution, datastoreAddress: address } = answers;
  const warnings = [
    'with Kine, a write that timed out can be read and then vanish in a failover; acknowledged writes are kept',
  ];
  if (data !== 'new')
    warnings.push(
      `pg_hba.conf must accept the password of postgres from both nodes and from ${address}; if the database kubernetes exists, Kine uses its content`,
    );
  if (distribution === 'k3s')
    warnings.push(
      'in K3S_DATASTORE_ENDPOINT, replace PASSWORD with the percent-encoded password',
      'k3s does not limit its database connections; if it logs "too many clients", raise PostgreSQL\'s max_connections',
    );
  return warnings;
}

export function kineDatastore(
  { cib, hosts, answers }: Omit<KubernetesContext<KineAnswers>, 'nodes'>,
  postgres: RecipePlan,
): Datastore {
  const plan = { ...postgres, warnings: [...postgres.warnings, ...kineWarnings(answers)] };
  const { datastoreAddress: address, name, port, distribution } = answers;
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
    // This check requests /version over HTTP, but Kine serves only gRPC.
    ignoredChecks: ['ExternalEtcdVersion'],
  };
}
