/** Finds the claimed volumes whose data stays on one node, so that their Pods cannot follow a failover. */
import type { Warning } from '@holdfast/agent';
import { shellLine } from '@holdfast/base';
import { type Api, callApiForObject } from './api.ts';
import type { Memory } from './memory.ts';
import type { KubernetesContext } from './parameters.ts';

type Requirement = {
  readonly key?: string;
  readonly operator?: string;
  readonly values?: readonly string[];
};

type Term = Partial<Record<'matchExpressions' | 'matchFields', readonly Requirement[]>>;

type Volume = {
  readonly metadata: {
    readonly name: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: {
    readonly hostPath?: object;
    readonly local?: object;
    readonly claimRef?: { readonly namespace?: string; readonly name?: string };
    readonly nodeAffinity?: {
      readonly required?: { readonly nodeSelectorTerms?: readonly Term[] };
    };
  };
  readonly status?: { readonly phase?: string };
};

const CHECK_MS = 60_000;
const LISTED_MAX = 4;
const ANNOTATION = 'holdfast/local-data';
/** Matches `kubernetes.io/hostname`, and the keys of storage drivers, such as `topology.topolvm.io/node`. */
const NODE_KEY = /^metadata\.name$|\/(hostname|node|nodename|nodeid)$/;
const UNCHECKED: Warning = {
  code: 'volumes-unchecked',
  harmless: true,
  message:
    'the credential may not list the PersistentVolumes, so local ones go unnoticed; run crm setup kubernetes --print-manifest | kubectl apply -f -',
};

/** An outage of the API keeps the last result, because the check of the Nodes reports it. */
export async function localVolumeWarnings(
  context: KubernetesContext,
  memory: Memory,
  api: Api,
): Promise<readonly Warning[]> {
  const nowMs = context.monotonicNow();
  const { dueAtMs = 0, warnings: known = [] } = memory.volumeCheck ?? {};
  if (nowMs < dueAtMs) return known;
  const path = '/api/v1/persistentvolumes?resourceVersion=0';
  const list = await callApiForObject<{ readonly items?: readonly Volume[] | null }>(api, path);
  const unlisted = !list.ok && list.fault.status === 403 ? [UNCHECKED] : known;
  const warnings = list.ok ? warningsOf((list.value.items ?? []).filter(staysBehind)) : unlisted;
  memory.volumeCheck = { dueAtMs: nowMs + CHECK_MS, warnings };
  return warnings;
}

function staysBehind({ metadata, spec = {}, status }: Volume): boolean {
  if (status?.phase !== 'Bound' || metadata.annotations?.[ANNOTATION] === 'accepted') return false;
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return (spec.hostPath ?? spec.local) !== undefined || isOneNode(terms);
}

/** A node matches if any of the terms does. */
function isOneNode(terms: readonly Term[]): boolean {
  const nodes = terms.map(
    ({ matchExpressions = [], matchFields = [] }) =>
      [...matchExpressions, ...matchFields].find(
        ({ key = '', operator }) => operator === 'In' && NODE_KEY.test(key),
      )?.values,
  );
  return !nodes.includes(undefined) && new Set(nodes.flat()).size === 1;
}

function warningsOf(volumes: readonly Volume[]): readonly Warning[] {
  if (volumes.length === 0) return [];
  const listed = volumes.slice(0, LISTED_MAX);
  const claims = listed.map(
    ({ spec }) => `${spec?.claimRef?.namespace ?? ''}/${spec?.claimRef?.name ?? ''}`,
  );
  const more = volumes.length > LISTED_MAX ? ` and ${volumes.length - LISTED_MAX} more` : '';
  const names = listed.map(({ metadata }) => metadata.name);
  const command = shellLine('kubectl', 'annotate', 'pv', ...names, `${ANNOTATION}=accepted`);
  const message = `the data of the claims ${claims.join(', ')}${more} stays on one node in a failover; use replicated storage or, if the data is shared or dispensable, run ${command}`;
  return [{ code: 'local-volumes', message }];
}
