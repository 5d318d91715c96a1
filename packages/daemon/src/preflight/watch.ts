/** Starts a round of preflight checks when the cluster has settled after a change, and publishes the results. */
import type { AlertEvent } from '@holdfast/alerts';
import { errorStack, monotonicNow, note, wallClockNow } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import type { PreflightRecord } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';
import { readNodeActivity } from '@holdfast/node';
import type { Runners } from '@holdfast/runners';
import type { ConfFile } from '../config/conf-file.ts';
import {
  type MemberReportPublisher,
  memberReportTexts,
  readMemberReports,
  updateMemberReport,
} from '../members/reports.ts';
import type { DaemonLog } from '../process/log.ts';
import { readAdvisoryRecord, STARTS_FILE } from '../storage/load-state.ts';
import type { StateDisk } from '../storage/state-disk.ts';
import { BaselineTrigger, runBaselineCommand } from './baseline-trigger.ts';
import { Examiner } from './examiner.ts';
import { preflightPeer, type ProbeFromMember } from './peer.ts';
import { rebootProblems } from './reboot-checks.ts';
import { preflightRecordsIn, preflightReport } from './report.ts';
import { omittedRecords, preflightTargets } from './targets.ts';
import { listLocalFiles, type LocalFileList } from './file-list.ts';
import { UnfinishedCopy } from './unfinished-copy.ts';

export type PreflightDriver = MemberReportPublisher & {
  readonly parts: {
    readonly confFile: ConfFile;
    readonly disk: StateDisk;
    readonly log: DaemonLog;
    readonly root: string;
    readonly runners: Pick<Runners, 'preflight'>;
  };
};

const SETTLE_MS = 1000;
/** A cluster that does not settle within this time is examined anyway. */
const UNSETTLED_MS_MAX = 30_000;

/** Owns a timer until `close` is called. */
export class PreflightWatch {
  readonly unfinishedCopy: UnfinishedCopy;
  readonly #driver: PreflightDriver;
  readonly #examiner: Examiner;
  /** The last records of each other node. They are still needed when that node has just failed. */
  readonly #peers = new Map<string, readonly PreflightRecord[]>();
  readonly #baseline = new BaselineTrigger({
    now: monotonicNow,
    isIdle: () => this.#isIdle(),
    record: () => runBaselineCommand(this.#driver.parts.root),
    onFailure: (error) => {
      const text = `could not record which files are equal on the nodes: ${error}`;
      this.#driver.parts.log.write(note('notice', 'baseline-not-recorded', text));
    },
  });
  /** The records of the primitives beyond the limit, which are not published. */
  #omitted: readonly PreflightRecord[] = [];
  #saved: string;
  #sources: readonly unknown[] = [];
  /** The time of the earliest change that no round has seen. */
  #changedAt: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #rounds = Promise.resolve();
  #isClosed = false;

  constructor(driver: PreflightDriver, probe: ProbeFromMember) {
    const { confFile, disk, log, root, runners } = driver.parts;
    const { name: self } = confFile.configured.self;
    this.#driver = driver;
    this.unfinishedCopy = new UnfinishedCopy(root, log.write);
    // The rollback then does not delay a later takeover.
    void this.unfinishedCopy.rollBack();
    this.#saved = readAdvisoryRecord(disk.directory, STARTS_FILE);
    this.#examiner = new Examiner(
      {
        self,
        now: monotonicNow,
        preflight: (request, peer) =>
          runners.preflight({ ...request, peer: peer && preflightPeer(peer, probe) }),
        peerRecords: (id) => this.#peerRecords.filter(({ resource }) => resource === id),
      },
      parseReport('starts', this.#saved)?.entries ?? [],
    );
  }

  /** Call this after each input to the node. */
  update(): void {
    const { node, confFile } = this.#driver.parts;
    const { store, local, view } = node.controller;
    const sources = [
      store.configuration,
      local.own.history,
      view.kind === 'agreed' && view.id,
      confFile.configured,
      ...memberReportTexts(node, 'preflight'),
    ];
    if (sources.every((each, index) => each === this.#sources[index])) return;
    this.#sources = sources;
    if (this.#changedAt !== undefined) return;
    this.#changedAt = monotonicNow();
    this.#wakeAfter(SETTLE_MS);
  }

  onEvent(event: AlertEvent): void {
    if (event.kind === 'resource')
      this.#examiner.starts.onOperation(event, monotonicNow(), wallClockNow());
  }

  /** Repeats the checks of these resources, or of all, and resolves when the results have been published. */
  async examine(resources: readonly string[] | undefined): Promise<readonly PreflightRecord[]> {
    const isRequested = (resource: string): boolean => resources?.includes(resource) ?? true;
    await this.#enqueue(() => this.#round(true, isRequested));
    const records = [...this.#examiner.records, ...this.#omitted].filter(({ resource }) =>
      isRequested(resource),
    );
    this.#baseline.onExamined(records);
    return records;
  }

  /** Lists the files of these resources, or of all. */
  listFiles(resources: readonly string[] | undefined): Promise<LocalFileList> {
    const { node, confFile, runners } = this.#driver.parts;
    const { self } = confFile.configured;
    const targets = preflightTargets(cibSnapshot(node.controller), self, wallClockNow());
    const wanted = targets.filter(({ resource }) => resources?.includes(resource) ?? true);
    this.#baseline.onListed();
    return listLocalFiles(runners, self.name, wanted);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  get #peerRecords(): readonly PreflightRecord[] {
    return [...this.#peers.values()].flat();
  }

  get #reportingPeers(): readonly string[] {
    const { node, confFile } = this.#driver.parts;
    return [...readMemberReports(node, 'preflight').keys()]
      .filter((name) => name !== confFile.configured.self.name)
      .filter((name) => (this.#peers.get(name) ?? []).length > 0);
  }

  #wakeAfter(waitMs: number): void {
    clearTimeout(this.#timer);
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      this.#changedAt ??= monotonicNow();
      const isOverdue = monotonicNow() - this.#changedAt >= UNSETTLED_MS_MAX;
      if (isOverdue || this.#isIdle()) void this.#enqueue(() => this.#round(isOverdue));
      else this.#wakeAfter(SETTLE_MS);
    }, waitMs).unref();
  }

  #isIdle(): boolean {
    return readNodeActivity(this.#driver.parts.node) === 'idle';
  }

  /** Readiness is only advice, so an error must not terminate the daemon. */
  #enqueue(round: () => Promise<void>): Promise<void> {
    this.#rounds = this.#rounds
      .then(round)
      .catch((cause: unknown) => {
        this.#driver.parts.log.write(
          note('error', 'failover-unknown', `the preflight checks failed: ${errorStack(cause)}`),
        );
      })
      .then(() => {
        this.#wakeAfter(this.#changedAt === undefined ? this.#examiner.pauseMs : SETTLE_MS);
      });
    return this.#rounds;
  }

  /** Unless the round is urgent, it gives way to a transition. */
  async #round(isUrgent: boolean, isRequested?: (resource: string) => boolean): Promise<void> {
    const { node, confFile } = this.#driver.parts;
    const { view, safeMode, config } = node.controller;
    const { self } = confFile.configured;
    this.#changedAt = undefined;
    if (view.kind !== 'agreed' || safeMode.own !== undefined || config.names.size < 2) return;
    for (const [name, report] of readMemberReports(node, 'preflight'))
      if (name !== self.name) this.#peers.set(name, preflightRecordsIn(report, name));
    const targets = preflightTargets(cibSnapshot(node.controller), self, wallClockNow());
    this.#omitted = omittedRecords(targets, self.name);
    const mayContinue = (): boolean => {
      if (!this.#isIdle()) this.#changedAt ??= monotonicNow();
      return !this.#isClosed && (isUrgent || this.#changedAt === undefined);
    };
    await this.#examiner.round(targets, mayContinue, isRequested);
    const report =
      targets.length === 0
        ? null
        : preflightReport(this.#examiner.records, await rebootProblems(confFile));
    if (this.#isClosed) return;
    this.#save();
    await updateMemberReport(this.#driver, 'preflight', report);
    // The command that has requested a round is usually about to compare the files itself.
    if (mayContinue() && isRequested === undefined)
      void this.#baseline.update(this.#examiner.records, this.#reportingPeers);
  }

  #save(): void {
    const entries = this.#examiner.starts.all;
    const text = entries.length === 0 ? '' : `${JSON.stringify({ entries })}\n`;
    if (text !== this.#saved) this.#driver.parts.disk.keep(STARTS_FILE, text);
    this.#saved = text;
  }
}
