/**
 * Decides which node runs a rehearsal, and keeps its record.
 *
 * The DC admits a rehearsal, so there is only one at a time. The record names its leader, and reaches the other members
 * before the first ban does. If the leader leaves the membership or its daemon restarts, the DC or the new daemon ends
 * the rehearsal from the record. The DC also removes bans that belong to no rehearsal, such as those from a backup.
 */
import { randomUUID } from 'node:crypto';
import { errorMessage, monotonicNow, nodeName, note, wallClockNow } from '@holdfast/base';
import type { RehearsalRequest } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';
import { publishMemberReport, readMemberReport, readMemberReports } from '../members/reports.ts';
import { configuredMounts } from '../members/unit-resources.ts';
import { readAdvisoryRecord, REHEARSAL_FILE } from '../storage/load-state.ts';
import { hasBans } from './bans.ts';
import { callMember, openRehearsalCluster, type RehearsalDriver, serveCheck } from './cluster.ts';
import type { RehearsalCall, RehearsalContext } from './context.ts';
import { searchHostNamedPaths } from './host-named-data.ts';
import { listeningUrls } from './listeners.ts';
import { withGuestTimes } from './migration.ts';
import { planRehearsal } from './plan.ts';
import { isNewerRecord, NO_REHEARSAL, type RehearsalRecord } from './record.ts';
import { abandonRehearsal } from './return-home.ts';
import { runRehearsal } from './run.ts';

const REVIEW_MS = { active: 250, idle: 5000 };
const CLIENT_SILENCE_MS_MAX = 10_000;
/** Covers the difference between the timers of the nodes. */
const SCHEDULED_PAUSE_MS = 3_600_000;

/** Owns a timer until `close` is called. */
export class RehearsalCoordinator {
  readonly #driver: RehearsalDriver;
  readonly #self: string;
  #record: RehearsalRecord;
  #isBusy = false;
  #isPublishing = false;
  #isClosed = false;
  #canceledId: string | undefined;
  /** The client on this node. A power cycle erases this too, so the rehearsal then continues without the client. */
  #client: { readonly id: string; readonly cancelAt: number } | undefined;
  #reviewed: { readonly view?: unknown; readonly configuration?: unknown; readonly at: number } = {
    at: 0,
  };
  #timer: NodeJS.Timeout | undefined;

  constructor(driver: RehearsalDriver) {
    const { disk, confFile } = driver.parts;
    this.#driver = driver;
    this.#self = confFile.configured.self.name;
    this.#record =
      parseReport('rehearsal', readAdvisoryRecord(disk.directory, REHEARSAL_FILE)) ?? NO_REHEARSAL;
  }

  /** Returns the newest record that any member has published. */
  current(): RehearsalRecord {
    for (const report of readMemberReports(this.#driver.parts.node, 'rehearsal').values())
      this.adopt(report);
    return this.#record;
  }

  adopt(record: RehearsalRecord): void {
    if (!isNewerRecord(record, this.#record)) return;
    this.#record = record;
    this.#driver.parts.disk.keep(REHEARSAL_FILE, `${JSON.stringify(record)}\n`);
  }

  onClient(id: string, cancel: boolean): void {
    this.#client = { id, cancelAt: monotonicNow() + (cancel ? 0 : CLIENT_SILENCE_MS_MAX) };
    this.#review();
  }

  /** Lets the client on this node exit without canceling the rehearsal. */
  releaseClient(): void {
    this.#client = undefined;
  }

  /** Call this after each input to the node. */
  update(): void {
    const { view, store } = this.#driver.parts.node.controller;
    const seen = this.#reviewed;
    if (view.kind !== 'agreed') return;
    const at = monotonicNow();
    if (
      seen.view === view.id &&
      seen.configuration === store.configuration &&
      at < seen.at + REVIEW_MS.idle
    )
      return;
    this.#reviewed = { view: view.id, configuration: store.configuration, at };
    this.#review();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async serve(call: RehearsalCall): Promise<unknown> {
    switch (call.kind) {
      case 'start':
        return this.#admit(call.request);
      case 'lead':
        this.adopt(call.record);
        this.#lead({}, (context) => runRehearsal(context, call.job));
        return this.#record;
      case 'cancel':
        this.#canceledId = call.id;
        return null;
      case 'readiness':
        return this.#driver.readiness.current();
      case 'check':
        return serveCheck(this.#driver, call);
      case 'host-named-paths': {
        const mounts = configuredMounts(this.#driver.parts.node.controller);
        const { status, self } = openRehearsalCluster(this.#driver);
        return searchHostNamedPaths(status(), mounts, self, call.others);
      }
      case 'listeners':
        return listeningUrls(call.addresses);
    }
  }

  #review(): void {
    clearTimeout(this.#timer);
    if (this.#isClosed) return;
    const { id, leader } = this.current();
    const { view, config, safeMode } = this.#driver.parts.node.controller;
    if (leader !== null)
      this.#timer = setTimeout(this.#review.bind(this), REVIEW_MS.active).unref();
    if (view.kind !== 'agreed' || safeMode.own !== undefined) return;
    if (leader !== null && this.#client?.id === id && monotonicNow() >= this.#client.cancelAt) {
      this.#client = { id, cancelAt: monotonicNow() + 1000 };
      callMember(this.#driver, leader, { kind: 'cancel', id }).catch(() => undefined);
    }
    this.#republish();
    if (!this.#isBusy) this.#cleanUp(view.members.flatMap((each) => config.names.get(each) ?? []));
  }

  #republish(): void {
    const own = readMemberReport(this.#driver.parts.node, 'rehearsal') ?? NO_REHEARSAL;
    if (this.#isPublishing || !isNewerRecord(this.#record, own)) return;
    this.#isPublishing = true;
    void publishMemberReport(this.#driver, 'rehearsal', this.#record).then(
      () => (this.#isPublishing = false),
    );
  }

  #cleanUp(members: readonly string[]): void {
    const { config, replica, store, quorum } = this.#driver.parts.node.controller;
    const { leader } = this.#record;
    const isDc = replica.seniority[0] === config.self;
    // A node that has just booted is alone at first, and its record may be outdated.
    if (quorum.kind !== 'quorate') return;
    if (leader === null) {
      if (!isDc || !hasBans(store.configuration, 'rehearsal')) return;
      this.#whileBusy(() => openRehearsalCluster(this.#driver).setBans([], 0));
    } else if (leader === this.#self || (isDc && !members.includes(leader)))
      this.#lead({ changedAtMs: this.#record.changedAtMs }, (context) =>
        abandonRehearsal(context, `${leader} became unavailable`),
      );
  }

  #admit(request: RehearsalRequest): RehearsalRecord | null {
    const { leader, last } = this.current();
    const isRunning = leader !== null || this.#isBusy;
    const isRecent = last !== null && Math.abs(wallClockNow() - last.atMs) < SCHEDULED_PAUSE_MS;
    if (request.isScheduled && (isRunning || isRecent)) return null;
    if (isRunning) throw new Error('another rehearsal is in progress; wait until it has ended');
    const fresh = {
      id: randomUUID(),
      timeoutMs: request.timeoutMs,
      homes: [],
      steps: [],
      outageMs: null,
      interim: null,
      result: null,
    };
    this.#lead(fresh, async (context) => {
      await context.report(`started by ${request.user}`);
      const cluster = openRehearsalCluster(this.#driver);
      const rounds = await planRehearsal(cluster, request, this.#record).catch(errorMessage);
      if (typeof rounds !== 'string') {
        const timed = withGuestTimes(request, cluster.status(), rounds);
        await context.save({ homes: context.situation().placements, timeoutMs: timed.timeoutMs });
        return runRehearsal(context, { request: timed, rounds, next: 0 });
      }
      const text = `nothing was moved: ${rounds}`;
      return request.isScheduled
        ? context.conclude(false, text)
        : context.save({ result: { atMs: wallClockNow(), isGood: false, text, outageMs: null } });
    });
    return this.#record;
  }

  #lead(
    change: Partial<RehearsalRecord>,
    work: (context: RehearsalContext) => Promise<void>,
  ): void {
    this.#whileBusy(async () => {
      await this.#save({ ...change, leader: this.#self });
      await work(this.#context());
      if (this.#record.leader === this.#self) await this.#save({ leader: null, homes: [] });
    });
  }

  /** After an error, the next review finds whatever is left to do. */
  #whileBusy(work: () => Promise<void>): void {
    this.#isBusy = true;
    void work()
      .catch((cause: unknown) => {
        this.#driver.parts.log.write(
          note('warning', 'rehearsal-step', `rehearsal: ${errorMessage(cause)}`),
        );
      })
      .then(() => (this.#isBusy = false));
  }

  async #save(change: Partial<RehearsalRecord>): Promise<void> {
    this.adopt({
      ...this.#record,
      changedAtMs: wallClockNow(),
      ...change,
      serial: this.#record.serial + 1,
    });
    await publishMemberReport(this.#driver, 'rehearsal', this.#record);
  }

  /** The operations that change something, and every pause, throw once another node leads. */
  #context(): RehearsalContext {
    const cluster = openRehearsalCluster(this.#driver);
    const asLeader =
      <Args extends unknown[]>(act: (...args: Args) => Promise<void>) =>
      async (...args: Args): Promise<void> => {
        if (this.#isClosed || this.#record.leader !== this.#self)
          throw new Error('another node has taken over');
        await act(...args);
      };
    return {
      ...cluster,
      sleep: asLeader(cluster.sleep),
      setBans: asLeader(cluster.setBans),
      drill: asLeader(cluster.drill),
      drillWatchdog: asLeader(cluster.drillWatchdog),
      save: asLeader(this.#save.bind(this)),
      conclude: asLeader(this.#conclude.bind(this)),
      report: asLeader((step: string) => {
        this.#driver.parts.log.write(note('notice', 'rehearsal-step', `rehearsal: ${step}`));
        return this.#save({ steps: [...this.#record.steps, step] });
      }),
      record: () => this.#record,
      isCanceled: () => this.#canceledId === this.#record.id,
      handOver: async (node, job) => {
        this.adopt(
          await callMember(this.#driver, node, { kind: 'lead', record: this.#record, job }),
        );
      },
    };
  }

  #conclude(isGood: boolean, text: string): Promise<void> {
    const { log, alerts, node } = this.#driver.parts;
    const { last, outageMs, needsCheck, failedCycles, steps } = this.#record;
    const description = `the rehearsal ${isGood ? 'passed' : 'failed'}: ${text}`;
    log.write(
      isGood
        ? note('notice', 'rehearsal-passed', description)
        : note('error', 'rehearsal-failed', description),
    );
    if (!isGood || last?.isGood === false)
      alerts.tell(
        { kind: 'failover', node: nodeName(this.#self), isReady: isGood, description },
        node.controller.store.configuration.alerts,
      );
    const result = { atMs: wallClockNow(), isGood, text, outageMs };
    return this.#save({
      result,
      last: result,
      needsCheck: needsCheck && !isGood,
      failedCycles: isGood ? [] : failedCycles,
      steps: isGood ? steps : [...steps, `giving up: ${text}`],
    });
  }
}
