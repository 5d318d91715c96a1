/** Plans a single etcd member on a replicated volume, as a service of `crm setup service`. */
import { fail, ok, shellLine } from '@holdfast/base';
import { formatVolumeBytes } from '../volume/text.ts';
import { objectId, primitiveObject } from '../common/objects.ts';
import type { RecipePlan, RecipeStep } from '../common/plan.ts';
import { planOnEmptyVolume } from '../service/recipe.ts';
import { findProgramErrors, isOlderVersion } from './checks.ts';
import {
  certificateStep,
  DATASTORE_PORT,
  DATASTORE_TLS,
  type KubernetesContext,
  type PlannedDatastore,
} from './datastore.ts';
import { KUBERNETES_DIRECTORY } from './files.ts';
import { freePort, hostAndPort } from './hosts.ts';

const CONFIGURATION = `${KUBERNETES_DIRECTORY}/etcd.yaml`;
/** A distribution's etcd.service has the ports below this one, even if it is not running now. */
const FIRST_LOCAL_PORT = 2390;
const VERSION_MIN = '3.4.16';
/** kubeadm 1.34 rejects earlier versions, which include those of Debian 12 and 13. */
const VERSION_SUPPORTED = '3.5.24';
const MIB = 1024 * 1024;
/** etcd allocates its log in files of 64 MB, and needs three of them while it switches to a new one. */
const DISK_BYTES_MIN = 256 * MIB;
/** The default quota of 2 GiB, its copy during a defragmentation, and the log. */
const DISK_BYTES_RECOMMENDED = 5120 * MIB;

type EtcdUrls = { readonly client: string; readonly peer: string; readonly metrics: string };

export async function planEtcd(context: KubernetesContext): Promise<PlannedDatastore> {
  const { hosts, answers } = context;
  const errors = findProgramErrors(hosts, ['etcd', 'openssl']);
  if (errors.length > 0) return fail(errors);
  const { datastoreAddress: address, disk, data, replicationNetwork } = answers;
  const { name, mount, command } = etcdService(context);
  const service = await planOnEmptyVolume({
    ...context,
    answers: {
      name,
      mount: [mount],
      service: [command],
      address: [address],
      disk,
      data,
      replicationNetwork,
    },
  });
  return service.ok ? etcdDatastore(context, service.value) : service;
}

function etcdService({
  hosts,
  answers,
}: Omit<KubernetesContext, 'nodes'>): Record<'name' | 'mount' | 'command', string> {
  const name = `${answers.name}-etcd`;
  const command = shellLine(hosts[0].programs.get('etcd') ?? '', '--config-file', CONFIGURATION);
  return { name, mount: `/var/lib/${name}`, command };
}

export function etcdDatastore(
  context: Omit<KubernetesContext, 'nodes'>,
  plan: RecipePlan,
): PlannedDatastore {
  const { cib, hosts, answers } = context;
  const { datastoreAddress: address } = answers;
  const { name, mount, command } = etcdService(context);
  const [{ node }] = hosts;
  const findings = examine({ hosts }, plan);
  if (findings.errors.length > 0) return fail(findings.errors);
  const peerPort = freePort(hosts, FIRST_LOCAL_PORT);
  const urls = {
    client: `https://${hostAndPort(address, freePort(hosts, DATASTORE_PORT, address))}`,
    peer: `https://127.0.0.1:${peerPort}`,
    metrics: `http://127.0.0.1:${freePort(hosts, peerPort + 1)}`,
  };
  const primitive = primitiveObject(cib, {
    id: `${name}-service`,
    agent: 'ocf:holdfast:service',
    // A restart does not cure a full database. Open watches delay a stop, and SIGKILL loses no acknowledged write.
    parameters: {
      command,
      monitor_url: `${urls.metrics}/health?exclude=NOSPACE`,
      stop_timeout: '1s',
    },
    operations: [
      ['start', 180],
      ['stop', 60],
      // One slow read makes etcd report that it is unhealthy.
      ['monitor', 10, 'interval=3s', 'failure-threshold=3'],
    ],
  });
  const steps = plan.steps.map((step): RecipeStep =>
    step.kind === 'configure'
      ? {
          ...step,
          objects: step.objects.map((each) =>
            objectId(each) === objectId(primitive) ? primitive : each,
          ),
        }
      : step,
  );
  return ok({
    plan: { ...plan, steps, warnings: [...plan.warnings, ...findings.warnings] },
    fileSteps: [
      certificateStep(node, address),
      { kind: 'file', node, path: CONFIGURATION, content: formatConfiguration(mount, urls) },
    ],
    files: [...Object.values(DATASTORE_TLS), CONFIGURATION],
    objects: [],
    endpoint: urls.client,
    ignoredChecks: findings.isUnsupported ? ['ExternalEtcdVersion'] : [],
  });
}

function examine(
  { hosts }: Pick<KubernetesContext, 'hosts'>,
  { steps }: RecipePlan,
): {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  readonly isUnsupported: boolean;
} {
  const olderThan = (limit: string): readonly string[] => [
    ...new Set(
      hosts
        .map(({ versions }) => versions.get('etcd') ?? '0')
        .filter((each) => isOlderVersion(each, limit)),
    ),
  ];
  const smallerThan = (limit: number): readonly string[] =>
    steps
      .flatMap((step) => (step.kind === 'synchronize' ? (step.disks ?? []) : []))
      .filter(({ sizeBytes }) => sizeBytes < limit)
      .map(
        ({ node, path, sizeBytes }) =>
          `${node}: ${path} has ${formatVolumeBytes(sizeBytes)}, which etcd can fill; use a disk with ${formatVolumeBytes(DISK_BYTES_RECOMMENDED)}`,
      );
  const unsupported = olderThan(VERSION_SUPPORTED).map(
    (version) =>
      `etcd ${version} is older than Kubernetes 1.34 supports (kubeadm's check ExternalEtcdVersion, which the recipe disables); install ${VERSION_SUPPORTED} or later if you can`,
  );
  return {
    errors: [
      ...olderThan(VERSION_MIN).map(
        (version) => `etcd ${version} is too old; install ${VERSION_SUPPORTED} or later`,
      ),
      ...smallerThan(DISK_BYTES_MIN),
    ],
    warnings: [...unsupported, ...smallerThan(DISK_BYTES_RECOMMENDED)],
    isUnsupported: unsupported.length > 0,
  };
}

/** Unlike an option, a setting that a later etcd no longer knows does not prevent its start. */
function formatConfiguration(mount: string, { client, peer, metrics }: EtcdUrls): string {
  const security = `
  cert-file: ${DATASTORE_TLS.serverCert}
  key-file: ${DATASTORE_TLS.serverKey}
  trusted-ca-file: ${DATASTORE_TLS.ca}
  client-cert-auth: true`;
  return `# One member, which moves with its volume. Keep this file equal on both nodes.
name: pair
data-dir: ${mount}/etcd
listen-client-urls: ${client}
advertise-client-urls: ${client}
listen-peer-urls: ${peer}
initial-advertise-peer-urls: ${peer}
initial-cluster: pair=${peer}
listen-metrics-urls: ${metrics}
# A start replays the log since the last snapshot, and then waits for an election.
snapshot-count: 10000
heartbeat-interval: 50
election-timeout: 250
experimental-watch-progress-notify-interval: 5000000000
client-transport-security:${security}
peer-transport-security:${security}
`;
}
