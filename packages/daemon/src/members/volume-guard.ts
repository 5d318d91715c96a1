/**
 * Gives the volumes of `ocf:linbit:drbd` the fencing settings that `ocf:holdfast:volume` adds to its own. That agent
 * does the work; this class decides when it is needed.
 */
import { formatAgentName, milliseconds, OCF, resourceId } from '@holdfast/base';
import {
  clusterOption,
  type Configuration,
  configuredVolumes,
  mergeNvSets,
  nodeOption,
} from '@holdfast/cib';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { ResourceWarningRecord } from '@holdfast/ipc';

export type ConfiguredVolume = ReturnType<typeof configuredVolumes>[number];

export type GuardSources = {
  readonly runDirectly: (op: Operation) => Promise<OperationResult>;
  readonly read: () => { readonly node: string; readonly configuration: Configuration };
  /** Returns the other members, and their warnings. */
  readonly readPeers: () => {
    readonly names: readonly string[];
    readonly warnings: readonly ResourceWarningRecord[];
  };
};

const AGENT = { class: 'ocf', provider: 'holdfast', type: 'volume' };
const TIMEOUT = milliseconds(30_000);

export function isLinbitVolume({ agent }: Pick<ConfiguredVolume, 'agent'>): boolean {
  return formatAgentName(agent) === 'ocf:linbit:drbd';
}

export class VolumeGuard {
  readonly #sources: GuardSources;
  /** The volumes that needed nothing at the last survey. Their promotion is not delayed. */
  readonly #complete = new Set<string>();
  /** What the peers reported while they were members. An unguarded primary writes alone until it is fenced. */
  #unguarded: readonly ResourceWarningRecord[] = [];
  /** The last run for each volume, because two must not edit its file at once. */
  readonly #runs = new Map<string, Promise<unknown>>();

  constructor(sources: GuardSources) {
    this.#sources = sources;
  }

  /** Returns undefined if the operation can run at once. The promise has a result if it must not run at all. */
  prepare(op: Operation): Promise<OperationResult | undefined> | undefined {
    if (!isLinbitVolume(op) || (op.task !== 'start' && op.task !== 'promote')) return undefined;
    const volume = configuredVolumes(this.#sources.read().configuration).find(
      ({ primitive }) => primitive === op.resource,
    );
    if (volume === undefined || volume.hasOneInstance) return undefined;
    const peer = this.#findUnguardedPeer(volume);
    if (op.task === 'promote' && this.#complete.has(op.resource) && peer === undefined)
      return undefined;
    return this.#run(volume, op.task, peer).then((result) =>
      result?.rc === OCF.noPrivilege ? { ...result, rc: OCF.error } : undefined,
    );
  }

  /** Call this for each survey of a running volume. Returns the agent's warnings. */
  async tend(
    volume: ConfiguredVolume,
    needs: { readonly settings: boolean; readonly handlers: boolean },
  ): Promise<NonNullable<OperationResult['warnings']>> {
    this.#findUnguardedPeer(volume);
    if (needs.settings) this.#complete.delete(volume.primitive);
    else this.#complete.add(volume.primitive);
    if ((!needs.settings && !needs.handlers) || !this.#mayChange(volume)) return [];
    return (await this.#run(volume, 'monitor'))?.warnings ?? [];
  }

  #mayChange({ isManaged, hasOneInstance }: ConfiguredVolume): boolean {
    const { node, configuration } = this.#sources.read();
    const attributes = configuration.nodes.find(({ name }) => name === node)?.attributes ?? [];
    const isPaused =
      clusterOption(configuration, 'maintenance-mode') ||
      nodeOption(mergeNvSets(attributes), 'maintenance');
    return isManaged && !hasOneInstance && !isPaused;
  }

  #findUnguardedPeer({ primitive }: ConfiguredVolume): string | undefined {
    const { names, warnings } = this.#sources.readPeers();
    const { nodes } = this.#sources.read().configuration;
    this.#unguarded = [
      ...this.#unguarded.filter(
        ({ node }) => !names.includes(node) && nodes.some(({ name }) => name === node),
      ),
      ...warnings.filter(({ code }) => code === 'unsafe-configuration'),
    ];
    return this.#unguarded.find(({ resource }) => resource === primitive)?.node;
  }

  #run(
    { primitive, name, file }: ConfiguredVolume,
    occasion: string,
    unguardedPeer?: string,
  ): Promise<OperationResult | undefined> {
    const op: Operation = {
      ...{ resource: resourceId(primitive), agent: AGENT, task: 'notify', userData: '' },
      ...{ intervalMs: milliseconds(0), timeoutMs: TIMEOUT, startDelayMs: milliseconds(0) },
      parameters: {
        drbd_resource: name,
        CRM_meta_guard: occasion,
        CRM_meta_drbdconf: file ?? '',
        CRM_meta_unguarded_peer: unguardedPeer ?? '',
        CRM_meta_on_node: this.#sources.read().node,
        CRM_meta_timeout: String(TIMEOUT),
      },
    };
    const run = (this.#runs.get(primitive) ?? Promise.resolve())
      .then(() => this.#sources.runDirectly(op))
      .catch(() => undefined);
    this.#runs.set(primitive, run);
    return run;
  }
}
