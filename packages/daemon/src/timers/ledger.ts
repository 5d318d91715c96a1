/** Keeps the records of the timers in step with the other members' reports and with the disk. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage, isTimerAgent, note, wallClockNow } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import { type Configuration, everyResource } from '@holdfast/cib';
import { parseReport } from '@holdfast/ipc/reports';
import type { TimerLedger, TimerRecord } from '@holdfast/runners';
import { pathsUnder } from '../config/paths.ts';
import {
  type MemberReportPublisher,
  memberReportTexts,
  publishMemberReport,
  readMemberReports,
} from '../members/reports.ts';
import type { DaemonLog } from '../process/log.ts';
import { TimerRecords } from './records.ts';

type Driver = MemberReportPublisher & {
  readonly parts: { readonly root: string; readonly log: DaemonLog };
};

export class SharedTimerLedger implements TimerLedger {
  readonly #driver: Driver;
  readonly #path: string;
  readonly #records = new TimerRecords(wallClockNow);
  /** The resource of each shared timer. */
  #resources: ReadonlyMap<string, string> = new Map();
  #inputs: readonly unknown[] = [];
  #published = '';
  #saved = 'null';
  #isSaving = false;

  constructor(driver: Driver) {
    this.#driver = driver;
    this.#path = join(pathsUnder(driver.parts.root, undefined).state, 'timers.json');
    try {
      this.#saved = readFileSync(this.#path, 'utf8');
      this.#records.merge(parseReport('timers', this.#saved));
    } catch {
      // The other members and systemd's own stamps replace a missing file.
    }
  }

  isShared(timer: string): boolean {
    return this.#resources.has(timer);
  }

  read(timer: string): TimerRecord | undefined {
    return this.#records.read(timer);
  }

  write(timer: string, record: TimerRecord): void {
    this.#records.write(timer, record);
    this.#share();
  }

  /** Call this after each input to the node. */
  update(): void {
    const { node } = this.#driver.parts;
    const { view, store, safeMode } = node.controller;
    if (view.kind !== 'agreed' || safeMode.own !== undefined) return;
    if (store.configuration !== this.#inputs[0])
      this.#resources = sharedTimers(store.configuration);
    else if (this.#resources.size === 0) return;
    const inputs = [store.configuration, view.id, ...memberReportTexts(node, 'timers')];
    if (inputs.every((each, index) => each === this.#inputs[index])) return;
    if (view.id !== this.#inputs[1]) this.#published = 'null';
    this.#inputs = inputs;
    for (const report of readMemberReports(node, 'timers').values()) this.#records.merge(report);
    this.#records.retain((timer) => this.isShared(timer));
    this.#share();
  }

  #share(): void {
    const report = this.#records.report();
    const text = JSON.stringify(report);
    if (text !== this.#published) {
      this.#published = text;
      void publishMemberReport(this.#driver, 'timers', report);
    }
    void this.#save();
  }

  async #save(): Promise<void> {
    if (this.#isSaving) return;
    this.#isSaving = true;
    while (this.#saved !== this.#published) {
      this.#saved = this.#published;
      await replaceFile(this.#path, this.#saved, { mode: 0o600 }).catch((cause: unknown) => {
        const text = `could not save the last runs of the timers (${errorMessage(cause)}); a job may run again after a blackout`;
        this.#driver.parts.log.write(note('warning', 'resource-warning', text));
      });
    }
    this.#isSaving = false;
  }
}

/** A timer in a clone, or in several resources, is meant to run on each of its nodes. */
function sharedTimers({ resources }: Configuration): ReadonlyMap<string, string> {
  const timers = [
    ...everyResource(resources.filter(({ kind }) => kind === 'primitive' || kind === 'group')),
  ].flatMap((each) =>
    each.kind === 'primitive' && isTimerAgent(each.agent)
      ? [[each.agent.type, each.id] as const]
      : [],
  );
  return new Map(
    timers.filter(([timer, id]) => timers.every((other) => other[0] !== timer || other[1] === id)),
  );
}
