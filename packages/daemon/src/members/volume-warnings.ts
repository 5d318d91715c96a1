/** Watches the DRBD volumes of `ocf:linbit:drbd`, which neither reports warnings nor guards its data itself. */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import {
  type Configuration,
  configuredVolumes,
  findDataProtection,
  mayResourceBeActive,
  type ResourceHistory,
} from '@holdfast/cib';
import {
  checkNextKernelForDrbd,
  DRBD_KERNEL_CHECK_MS,
  describeDrbdGuardRecord,
  type DrbdGuardRecord,
  type DrbdHost,
  type DrbdResource,
  drbdSetupWarnings,
  drbdSyncWarnings,
  type DrbdWait,
  findDrbdGuardGaps,
  findDrbdProblems,
  findDrbdStalls,
  readDrbdHostRoot,
  readDrbdResources,
  readDrbdStatus,
  watchDrbdHostProgress,
  withDrbdConf,
} from '@holdfast/drbd';
import { type ConfiguredVolume, isLinbitVolume, type VolumeGuard } from './volume-guard.ts';

export type VolumeWarning = {
  readonly resource: string;
  readonly code: string;
  readonly message: string;
  readonly harmless?: boolean;
};

type Sources = {
  readonly host: DrbdHost;
  readonly guard: Pick<VolumeGuard, 'tend'>;
  readonly readRecord: (name: string) => Promise<DrbdGuardRecord | undefined>;
  /** Receives what the cluster has added to the files of all volumes, after each survey. */
  readonly onAdditions: (additions: readonly VolumeWarning[]) => void;
  readonly read: () => {
    readonly node: string;
    readonly configuration: Configuration;
    readonly history: readonly ResourceHistory[];
  };
};

type Observation = {
  readonly waits: readonly DrbdWait[];
  readonly warnings: readonly VolumeWarning[];
};

const SURVEY_EVERY = milliseconds(10_000);
const KERNEL_CHECK_EVERY = milliseconds(DRBD_KERNEL_CHECK_MS);
const NOTHING: Observation = { waits: [], warnings: [] };

export class VolumeWatch {
  readonly #sources: Sources;
  #dueAt: Instant | undefined;
  #isSurveying = false;
  #kernel: { readonly dueAt: Instant; readonly message: string | undefined } | undefined;
  #observations = new Map<string, Observation>();
  #warnings: readonly VolumeWarning[] = [];

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** The same array until the next survey has ended. */
  get warnings(): readonly VolumeWarning[] {
    return this.#warnings;
  }

  /** Starts a survey if one is due. Call this after each input to the node. */
  update(now: Instant): void {
    if (this.#isSurveying || (this.#dueAt !== undefined && now < this.#dueAt)) return;
    this.#dueAt = instantAfter(now, SURVEY_EVERY);
    this.#isSurveying = true;
    // Output that cannot be parsed counts as a failed query, and must not terminate the daemon.
    void this.#survey(now)
      .catch(() => undefined)
      .finally(() => {
        this.#isSurveying = false;
      });
  }

  async #survey(now: Instant): Promise<void> {
    const { configuration, history } = this.#sources.read();
    const observations = new Map<string, Observation>();
    const additions: VolumeWarning[] = [];
    for (const volume of configuredVolumes(configuration)) {
      const { primitive } = volume;
      const record = await this.#sources.readRecord(volume.name);
      const message = record && describeDrbdGuardRecord(record);
      if (message !== undefined)
        additions.push({ resource: primitive, code: 'drbd-fencing', message });
      const isActive = history.some(
        (each) => each.resource.replace(/:\d+$/, '') === primitive && mayResourceBeActive(each),
      );
      if (isActive && isLinbitVolume(volume))
        observations.set(primitive, await this.#observe(volume, record, now));
    }
    this.#sources.onAdditions(additions);
    this.#observations = observations;
    this.#warnings = [...observations.values()].flatMap(({ warnings }) => warnings);
  }

  /** A query that fails shows no repair, so the previous warnings remain. */
  async #observe(
    volume: ConfiguredVolume,
    record: DrbdGuardRecord | undefined,
    now: Instant,
  ): Promise<Observation> {
    const { node, configuration } = this.#sources.read();
    const { primitive: id, name, clone } = volume;
    const host = withDrbdConf(this.#sources.host, volume.file);
    const place = { resource: name, node };
    const before = this.#observations.get(id) ?? NOTHING;
    const defined = await readDrbdResources(host, place.resource);
    // If the file cannot be read, the kernel still knows the resource by name.
    const [definition] = defined.ok ? defined.value : [];
    const byName = { name: place.resource, hosts: [], host: '', volumes: [], isGuarded: false };
    const read = await readDrbdStatus(host, definition ?? byName);
    if (!read.ok) return before;
    const status = read.value;
    if (status === undefined) return NOTHING;
    const waits = await watchDrbdHostProgress(host, before.waits, status, now);
    const problems = [...findDrbdStalls(waits, now), ...findDrbdProblems(status)];
    const isBarred =
      findDataProtection(configuration, `drbd-fence-by-handler-${name}-${clone}`) !== undefined;
    const needs = guardNeeds(definition, record, isBarred || problems.length > 0);
    const ofGuard = await this.#sources.guard.tend(volume, needs);
    const warnings = [
      ...ofGuard,
      ...drbdSyncWarnings({ ...place, status }, problems),
      ...drbdSetupWarnings(await this.#checkKernel(now), definition?.linkAdvice),
    ];
    return { waits, warnings: warnings.map((each) => ({ ...each, resource: id })) };
  }

  async #checkKernel(now: Instant): Promise<string | undefined> {
    const { host } = this.#sources;
    if (this.#kernel === undefined || this.#kernel.dueAt <= now) {
      const message = await checkNextKernelForDrbd(host, await readDrbdHostRoot(host));
      this.#kernel = { dueAt: instantAfter(now, KERNEL_CHECK_EVERY), message };
    }
    return this.#kernel.message;
  }
}

function guardNeeds(
  definition: DrbdResource | undefined,
  record: DrbdGuardRecord | undefined,
  isDegraded: boolean,
): Parameters<VolumeGuard['tend']>[1] {
  const hasGaps = definition !== undefined && findDrbdGuardGaps(definition) !== undefined;
  return {
    settings: hasGaps || record?.isPending === true,
    handlers: isDegraded && definition?.safety?.hasConstraintHandler === true,
  };
}
