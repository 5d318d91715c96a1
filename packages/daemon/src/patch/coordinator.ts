/** Connects the patch's state machine to a running node. Without a patch in the records, it has no timer. */
import { monotonicNow, nodeName, note } from '@holdfast/base';
import { configuredVolumes, setNodeAttribute } from '@holdfast/cib';
import { type ChangeRecords, isPatchRunning, recordedPatch } from '@holdfast/crm-status';
import { PATCH_STANDBY } from '@holdfast/findings/producers';
import type { PatchState } from '@holdfast/ipc';
import type { NodeDriver } from '../node/driver.ts';
import { hasBans, replaceBans } from '../rehearsal/bans.ts';
import { changeConfiguration, openRehearsalCluster, setBans } from '../rehearsal/cluster.ts';
import { HostPatcher, type HostQuestions } from './host.ts';
import type { PatchLink } from './link.ts';
import { MOVING, newPatchMemory, stepPatch } from './machine.ts';
import { observeCluster } from './observe.ts';
import type { ClusterFacts, PatchEffect } from './protocol.ts';

const REVIEW_MS = { moving: 200, other: 1000, stopped: 5000 };

/** Runs until the node has left the cluster. Its timer does not keep the process alive. */
export class PatchCoordinator {
  readonly #driver: NodeDriver;
  readonly #link: PatchLink;
  readonly #host = new HostPatcher();
  readonly #memory = newPatchMemory();
  #timer: NodeJS.Timeout | undefined;
  #state: 'idle' | 'busy' | 'woken' | 'closed' = 'idle';

  constructor(driver: NodeDriver) {
    this.#driver = driver;
    this.#link = driver.diagnostics.patch;
  }

  start(): void {
    this.#link.onChange = (): void => {
      if (this.#state === 'busy') this.#state = 'woken';
      else if (this.#state === 'idle') this.#schedule(0);
    };
    void this.#driver.parts.left.then(() => {
      this.#state = 'closed';
      clearTimeout(this.#timer);
    });
    this.#schedule(0);
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#run(), delayMs).unref();
  }

  async #run(): Promise<void> {
    this.#state = 'busy';
    const startedAt = monotonicNow();
    const delayMs = await this.#review().catch((cause: unknown) => {
      this.#link.warn(cause);
      return REVIEW_MS.other;
    });
    const state = this.#state as string;
    if (state === 'closed') return;
    this.#state = 'idle';
    // A slow host must keep most of its time for the services.
    const workMs = Math.min(monotonicNow() - startedAt, REVIEW_MS.other);
    if (state === 'woken') this.#schedule(0);
    else if (delayMs !== undefined) this.#schedule(Math.max(delayMs, 3 * workMs));
  }

  /** Returns the time until the next review, or undefined if none is needed. */
  async #review(): Promise<number | undefined> {
    const isShared = await this.#link.share();
    const records = await this.#link.store.read();
    const patch = recordedPatch(records);
    if (isShared && !mayBan(patch)) await this.#liftStrayBans();
    if (patch === undefined) return isShared ? undefined : REVIEW_MS.stopped;
    const isOwn = patch.node === this.#self() && isPatchRunning(patch);
    const cluster = await observeCluster(this.#driver, patch.phase === 'retreat' ? 500 : 1);
    if (cluster === undefined) return REVIEW_MS.other;
    const host = await this.#host.inspect(patch, this.#questions(patch, cluster, isOwn));
    const facts = { ...cluster, host, isShared };
    const effects = stepPatch(this.#memory, { patch, facts }, monotonicNow());
    for (const effect of effects) await this.#perform(effect, records, patch);
    if (!isPatchRunning(patch)) return REVIEW_MS.stopped;
    return isOwn && MOVING.includes(patch.phase) ? REVIEW_MS.moving : REVIEW_MS.other;
  }

  /** Each question starts programs, which would delay a move. */
  #questions({ phase }: PatchState, { self }: ClusterFacts, isOwn: boolean): HostQuestions {
    const { configuration } = this.#driver.parts.node.controller.store;
    const isHeld = self.standby === 'patch';
    const isAsked = ['ready', 'command'].includes(phase) || (isHeld && phase !== 'retreat');
    return {
      activity: isOwn && isAsked,
      reboot: isOwn && phase === 'patched',
      hasVolumes: configuredVolumes(configuration).length > 0,
    };
  }

  /** A peer that sets bans has shared its state before. Others come from a backup or a discarded patch. */
  async #liftStrayBans(): Promise<void> {
    const { store, quorum, view } = this.#driver.parts.node.controller;
    if (!hasBans(store.configuration, 'patch')) return;
    if (view.kind !== 'agreed' || quorum.kind !== 'quorate') return;
    if (!mayBan(recordedPatch(await this.#link.store.read())))
      await setBans(this.#driver, 'patch', [], 0);
  }

  async #perform(effect: PatchEffect, records: ChangeRecords, patch: PatchState): Promise<void> {
    if (this.#state === 'closed') return;
    if (effect.kind === 'save') return this.#save(records, patch, effect.patch);
    const current = recordedPatch(await this.#link.store.read());
    if (current === undefined || isPatchRunning(current) !== isPatchRunning(patch))
      throw new Error('the patch has ended');
    switch (effect.kind) {
      case 'ban':
        return setBans(this.#driver, 'patch', effect.bans, 2 * patch.job.waitTimeoutMs);
      case 'hold':
      case 'release':
        return this.#setStandby(effect.node, effect.kind === 'hold');
      case 'examine':
        return this.#examine();
      case 'command':
        return this.#host.startCommand(patch);
      case 'reboot':
      case 'restart':
        return this.#host.depart(effect.kind);
    }
  }

  async #save(records: ChangeRecords, before: PatchState, patch: PatchState): Promise<void> {
    if (!(await this.#link.write(records, patch))) throw new Error('the record has changed');
    for (const line of patch.log.slice(before.log.length)) this.#log(line);
    if (patch.phase === 'stopped')
      this.#driver.parts.log.write(
        note('error', 'patch-failed', `the patch has stopped: ${patch.failure?.text ?? ''}`),
      );
    await this.#link.announce();
  }

  #setStandby(name: string, isHeld: boolean): Promise<void> {
    return changeConfiguration(this.#driver, (root, { configuration }) => {
      const { id = '' } = configuration.nodes.find((each) => each.name === name) ?? {};
      const value = isHeld ? PATCH_STANDBY : 'off';
      const changed = setNodeAttribute(root, { node: nodeName(name), id, name: 'standby', value });
      return replaceBans(changed, 'patch', []);
    });
  }

  async #examine(): Promise<void> {
    const cluster = openRehearsalCluster(this.#driver);
    const failed = cluster.status().failures.filter(({ node }) => node.name === cluster.self);
    for (const resource of new Set(failed.map((each) => each.resource.xmlId)))
      await this.#driver.request({ kind: 'cleanup', resource, node: nodeName(cluster.self) });
    await cluster.preflight().catch(this.#link.warn);
  }

  #self(): string {
    return this.#driver.parts.confFile.configured.self.name;
  }

  #log(text: string): void {
    this.#driver.parts.log.write(note('notice', 'patch-step', `patch: ${text}`));
  }
}

function mayBan(patch: PatchState | undefined): boolean {
  return patch?.phase === 'move' || patch?.phase === 'retreat';
}
