/** Reads and changes a Kubernetes Node. */
import { connect, isIP } from 'node:net';
import { ok, type Result } from '@holdfast/agent';
import { type Api, type ApiFault, callApi, callApiForObject, parseObject } from './api.ts';
import type { Change, NodeFacts } from './decision.ts';

const TAINT = {
  key: 'node.kubernetes.io/out-of-service',
  value: 'nodeshutdown',
  effect: 'NoExecute',
} as const;
const ANNOTATION = 'holdfast/release';
const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
const CONNECT_MS = 300;

type Taint = { readonly key: string; readonly effect: string; readonly timeAdded?: string };
type Condition = {
  readonly type: string;
  readonly status: string;
  readonly lastHeartbeatTime?: string | null;
};

type NodeObject = {
  readonly metadata: {
    readonly name: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: { readonly taints?: readonly Taint[] };
  readonly status: {
    readonly conditions?: readonly Condition[];
    readonly addresses?: readonly { readonly address: string }[];
    readonly daemonEndpoints: { readonly kubeletEndpoint: { readonly Port: number } };
    readonly nodeInfo: { readonly bootID: string };
  };
};

type Lease = { readonly spec: { readonly renewTime?: string } };
export type NodeReading = { readonly object: NodeObject; readonly facts: NodeFacts };
export type ListedNode = { readonly name: string; readonly hasRelease: boolean };

export async function listNodes(api: Api): Promise<Result<readonly ListedNode[], ApiFault>> {
  type List = { readonly items: readonly Pick<NodeObject, 'metadata'>[] | null };
  // The server answers from its cache. Decisions rest on `readNode`, which reads the datastore.
  const list = await callApiForObject<List>(api, '/api/v1/nodes?resourceVersion=0', {
    accept: METADATA_ONLY,
  });
  if (!list.ok) return list;
  return ok(
    (list.value.items ?? []).map(({ metadata: { name, annotations = {} } }) => ({
      name,
      hasRelease: ANNOTATION in annotations,
    })),
  );
}

/** `needsProbe` decides whether to try the kubelet's port. The lease is read last, so that it is as new as possible. */
export async function readNode(
  api: Api,
  name: string,
  needsProbe: (facts: NodeFacts) => boolean,
): Promise<Result<NodeReading, ApiFault>> {
  const node = await callApiForObject<NodeObject>(api, `/api/v1/nodes/${name}`);
  if (!node.ok) return node;
  const object = node.value;
  const isKubeletListening = needsProbe(factsOf(object)) && (await probeKubelet(object));
  const lease = await callApiForObject<Lease>(
    api,
    `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`,
  );
  if (!lease.ok && lease.fault.status !== 404) return lease;
  const facts = factsOf(object, lease.ok ? lease.value.spec.renewTime : undefined);
  return ok({ object, facts: { ...facts, isKubeletListening } });
}

function isOutOfService({ key, effect }: Taint): boolean {
  return key === TAINT.key && effect === TAINT.effect;
}

function factsOf(object: NodeObject, renewTime = ''): NodeFacts {
  const ready = object.status.conditions?.find(({ type }) => type === 'Ready');
  const times = [renewTime, ready?.lastHeartbeatTime ?? ''];
  return {
    heartbeat: times.join(' '),
    heartbeatAtMs: Math.max(...times.map((time) => Date.parse(time) || 0)),
    bootId: object.status.nodeInfo.bootID,
    isReady: ready?.status === 'True',
    isKubeletListening: false,
    ...ownershipOf(object),
  };
}

/** The time of a taint distinguishes the agent's from one with which an administrator has replaced it. */
function ownershipOf({ metadata, spec }: NodeObject): Pick<NodeFacts, 'taint' | 'release'> {
  const annotation = metadata.annotations?.[ANNOTATION];
  const { fence, heartbeat, timeAdded } = parseObject(annotation ?? '{}');
  const release = annotation === undefined ? undefined : { fence, heartbeat };
  const taint = spec.taints?.find(isOutOfService);
  if (taint === undefined) return { taint: 'none', release };
  return {
    taint: timeAdded !== undefined && taint.timeAdded === timeAdded ? 'own' : 'foreign',
    release,
  };
}

async function probeKubelet({ status }: NodeObject): Promise<boolean> {
  const port = status.daemonEndpoints.kubeletEndpoint.Port;
  if (port <= 0 || port > 65_535) return false;
  const hosts = (status.addresses ?? [])
    .map(({ address }) => address)
    .filter((each) => isIP(each) !== 0);
  return (await Promise.all(hosts.map((host) => isListening(host, port)))).includes(true);
}

function isListening(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_MS });
    const end = (isOpen: boolean): void => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.on('connect', () => {
      // A floating address in the Node's status now leads to this host's own kubelet.
      end(socket.localAddress !== socket.remoteAddress);
    });
    socket.on('error', () => {
      end(false);
    });
    // After a stall, timers run before the event of a connection that has long been established.
    socket.on('timeout', () => setImmediate(end, false));
  });
}

/** Fails with status 409 if the Node has changed since it was read. */
export function changeNode(
  api: Api,
  { object, facts }: NodeReading,
  change: Change,
  { fence, nowMs }: { readonly fence: string | undefined; readonly nowMs: number },
): Promise<Result<string, ApiFault>> {
  const { name, resourceVersion } = object.metadata;
  const path = `/api/v1/nodes/${name}`;
  const time = new Date(nowMs).toISOString().replace(/\.\d+/, '');
  const others = (object.spec.taints ?? []).filter(
    (each) => facts.taint !== 'own' || !isOutOfService(each),
  );
  const setTaints = (
    taints: readonly Taint[],
    annotation: string | null,
  ): Promise<Result<string, ApiFault>> => {
    const metadata = { resourceVersion, annotations: { [ANNOTATION]: annotation } };
    return callApi(api, path, { patch: { metadata, spec: { taints } } });
  };
  switch (change) {
    case 'taint':
      return setTaints(
        [...others, { ...TAINT, timeAdded: time }],
        JSON.stringify({ fence, heartbeat: facts.heartbeat, timeAdded: time }),
      );
    case 'lift':
      return setTaints(others, null);
    case 'mark-not-ready': {
      const ready = {
        type: 'Ready',
        status: 'False',
        reason: 'NodeFenced',
        message: 'Holdfast has fenced this node',
        lastTransitionTime: time,
      };
      return callApi(api, `${path}/status`, {
        patch: { metadata: { resourceVersion }, status: { conditions: [ready] } },
      });
    }
  }
}
