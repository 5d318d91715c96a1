/** Feeds the findings of a running node to its record of outages and, if an alert asks for incidents, to its reporter. */
import { setTimeout as sleep } from 'node:timers/promises';
import { receivesIncidents } from '@holdfast/alerts';
import { errorStack, monotonicNow, nodeName, note, wallClockNow } from '@holdfast/base';
import { within } from '@holdfast/base/time-limit';
import { cibMessageMasker } from '@holdfast/cib';
import { findingsFrom } from '@holdfast/findings';
import type { Finding, ServiceOverview } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';
import type { Runners } from '@holdfast/runners';
import type { Cluster } from '@holdfast/status';
import { PrivateParameters } from '../api/access/private-parameters.ts';
import { currentFindings } from '../api/status/findings.ts';
import { currentServices } from '../api/status/services.ts';
import { publishMemberReport, readMemberReports, updateMemberReport } from '../members/reports.ts';
import type { RelayedIncident } from '../node/alert-caller.ts';
import type { NodeDriver } from '../node/driver.ts';
import { outageRecorder } from '../outages/recorder.ts';
import { INCIDENTS_FILE, readAdvisoryRecord } from '../storage/load-state.ts';
import { changedFindingsReport, PeerFindings } from './peer-findings.ts';
import { type IncidentRecord, IncidentReporter } from './reporter.ts';

const PAUSE = { leastMs: 500, mostMs: 5000, perMsOfWork: 20, afterErrorMs: 60_000 };
/** An observation waits for the end of a burst of changes, such as a short failover, which it would slow down. */
const BURST = { quietMs: 250, mostMs: 1000 };
/** By then, a node without quorum has usually been fenced, or has joined the others. */
const INQUORATE_MS = 60_000;
/** A longer outage is an incident although it is planned. A patch may move a service, wait for its check, and move it back. */
const PLANNED_OUTAGE_MS = { rehearsal: 60_000, patch: 180_000 };
/** Without an alert, an unchanged cluster is observed only this often. */
const IDLE_MS = 55_000;
const RESPONSE_MS = 2000;
const TEXT_MAX = 400;

/** Runs until the node has left the cluster. Its timers do not keep the process alive. */
export class IncidentWatch {
  readonly #world: NodeDriver;
  readonly #reporter: IncidentReporter;
  readonly #privateParameters: PrivateParameters;
  readonly #peers = new PeerFindings();
  #loadedRoot: unknown;
  #stored: IncidentRecord | undefined;
  #quorateAt = monotonicNow();
  #servedAt = monotonicNow();
  #observed = { revision: '', at: 0 };
  #hasLeft = false;

  constructor(world: NodeDriver, runners: Pick<Runners, 'queryMetadata'>) {
    const { alerts, disk, left } = world.parts;
    this.#world = world;
    this.#privateParameters = new PrivateParameters(runners);
    this.#reporter = new IncidentReporter({
      alerts,
      relay: this.#relay.bind(this),
      share: this.#share.bind(this),
      isQuorate: this.#isQuorate.bind(this),
      nowMs: wallClockNow,
    });
    const stored = parseReport('incidents', readAdvisoryRecord(disk.directory, INCIDENTS_FILE));
    if (stored !== undefined) this.#reporter.adopt(stored);
    void left.then(() => (this.#hasLeft = true));
  }

  async run(): Promise<void> {
    const { changes, parts } = this.#world;
    while (!this.#hasLeft) {
      const [revision, startedAt] = [changes.revision(), monotonicNow()];
      try {
        await this.#observe();
      } catch (cause) {
        // A report is only advice, so its failure must not terminate the daemon.
        parts.log.write(
          note('error', 'alert-failed', `cannot report incidents: ${errorStack(cause)}`),
        );
        await sleep(PAUSE.afterErrorMs, undefined, { ref: false });
      }
      const pauseMs = Math.max(PAUSE.leastMs, (monotonicNow() - startedAt) * PAUSE.perMsOfWork);
      await sleep(Math.min(PAUSE.mostMs, pauseMs), undefined, { ref: false });
      if ((await changes.next(revision, PAUSE.mostMs)) !== revision)
        await changes.untilQuiet(BURST.quietMs, BURST.mostMs);
    }
  }

  async #observe(): Promise<void> {
    const { node, confFile, alerts } = this.#world.parts;
    const configured = node.controller.store.configuration.alerts;
    const ids = configured
      .filter((each) => receivesIncidents(each, wallClockNow()))
      .map(({ id }) => id);
    if (this.#isQuorate()) this.#quorateAt = monotonicNow();
    if (ids.length === 0) {
      if (this.#isQuorate() && this.#isReporter()) await this.#reporter.clear();
      if (this.#isDue()) await this.#observeServices();
      return;
    }
    alerts.configure(configured);
    const { findings, found, overview } = await this.#observeServices();
    for (const report of readMemberReports(node, 'incidents').values())
      this.#reporter.adopt(report);
    const plannedMs = await this.#plannedOutageMs();
    if (findingsFrom('down', findings).length === 0) this.#servedAt = monotonicNow();
    // A message that cannot be delivered must not prolong its own incident.
    const own = this.#redacted(
      findings.filter(({ code, subject }) => code !== 'alert-failed' || !ids.includes(subject)),
    );
    const observation = {
      findings: [...this.#exchangeLocalFindings(own, found), ...own],
      overview,
      records: outageRecorder(this.#world).records(),
      nowMs: wallClockNow(),
      isReporter: this.#isReporter(),
      isPlanned: monotonicNow() - this.#servedAt < plannedMs && !this.#isCutOff(),
    };
    await this.#reporter.observe(observation, () => ({
      site: confFile.running.totem.clusterName ?? 'cluster',
      node: nodeName(confFile.configured.self.name),
    }));
  }

  async #plannedOutageMs(): Promise<number> {
    if (await this.#world.diagnostics.patch.isPlanned()) return PLANNED_OUTAGE_MS.patch;
    const { leader, result } = this.#world.rehearsal.current();
    return leader !== null && result === null ? PLANNED_OUTAGE_MS.rehearsal : 0;
  }

  #isDue(): boolean {
    const [revision, at] = [this.#world.changes.revision(), monotonicNow()];
    const isIdle = revision === this.#observed.revision && at - this.#observed.at < IDLE_MS;
    if (isIdle && !outageRecorder(this.#world).isUnsettled) return false;
    this.#observed = { revision, at };
    return true;
  }

  /** Updates the record. The result omits the outage that a first start seems to be. */
  async #observeServices(): Promise<{
    readonly findings: readonly Finding[];
    readonly found: Cluster;
    readonly overview: ServiceOverview;
  }> {
    const recorder = outageRecorder(this.#world);
    const current = currentFindings(this.#world, 0);
    const { findings, found, failover } = await current;
    const events = recorder.takeEvents();
    const overview = await this.#redactedOverview(await currentServices(this.#world, 0, current));
    // Until the metadata is known, every parameter would be masked in the recorded cause.
    if (events.some(({ trigger }) => trigger?.kind === 'failure')) await this.#loadMetadata();
    const states = recorder.states(found, findings);
    if (findings.some(({ code }) => code === 'no-quorum')) recorder.interrupt();
    else if (this.#mayPublish()) {
      const { leader, result } = this.#world.rehearsal.current();
      recorder.observe(states, {
        ...{ found, findings, incidents: overview.incidents, overrides: failover.overrides },
        isRehearsal: leader !== null && result === null,
        redact: (text) => this.#redactor()(text),
      });
    }
    const findingsOf = (wanted: string): ReadonlySet<Finding> =>
      new Set(states.filter(({ state }) => state === wanted).flatMap((each) => each.findings));
    const [starting, down] = [findingsOf('starting'), findingsOf('down')];
    return {
      findings: findings.filter((each) => !starting.has(each) || down.has(each)),
      found,
      overview: { ...overview, incidents: recorder.dated(overview.incidents) },
    };
  }

  /** Publishes what only this node knows, and returns what only the others know. */
  #exchangeLocalFindings(own: readonly Finding[], { nodes }: Cluster): readonly Finding[] {
    const { node, confFile } = this.#world.parts;
    const self: string = confFile.configured.self.name;
    const reports = readMemberReports(node, 'findings');
    const report = changedFindingsReport(own, reports.get(self));
    if (report !== undefined && this.#mayPublish())
      void publishMemberReport(this.#world, 'findings', report);
    const peers = nodes.map(({ name }) => name).filter((name) => name !== self);
    return this.#peers.read(peers, reports);
  }

  #mayPublish(): boolean {
    const { view, safeMode } = this.#world.parts.node.controller;
    return !this.#hasLeft && view.kind === 'agreed' && safeMode.own === undefined;
  }

  #isQuorate(): boolean {
    return this.#world.parts.node.controller.quorum.kind === 'quorate';
  }

  #isCutOff(): boolean {
    return monotonicNow() - this.#quorateAt >= INQUORATE_MS;
  }

  #isReporter(): boolean {
    const { view, replica, config } = this.#world.parts.node.controller;
    return (
      view.kind === 'agreed' &&
      replica.seniority[0] === config.self &&
      (this.#isQuorate() || this.#isCutOff())
    );
  }

  /** A finding may quote parameters, and the message leaves the site. */
  #redactor(): (text: string) => string {
    const { root } = this.#world.parts.node.controller.store;
    if (root !== this.#loadedRoot) void this.#privateParameters.load(root);
    this.#loadedRoot = root;
    const mask = cibMessageMasker(root, this.#privateParameters.namesIn(root));
    return (text) => mask(text).slice(0, TEXT_MAX);
  }

  async #loadMetadata(): Promise<void> {
    await this.#privateParameters.load(this.#world.parts.node.controller.store.root);
  }

  async #redactedOverview(overview: ServiceOverview): Promise<ServiceOverview> {
    if (overview.incidents.length === 0) return overview;
    await this.#loadMetadata();
    const clean = this.#redactor();
    const incidents = overview.incidents.map((each) => ({
      ...each,
      problem: clean(each.problem),
      tried: each.tried.map(clean),
      next: each.next && { ...each.next, text: clean(each.next.text) },
      advice: each.advice.filter(({ command }) => clean(command) === command),
    }));
    return { ...overview, incidents };
  }

  #redacted(findings: readonly Finding[]): readonly Finding[] {
    const clean = this.#redactor();
    return findings.map((each) => ({
      ...each,
      text: clean(each.text),
      fix: each.fix && clean(each.fix),
    }));
  }

  async #share(record: IncidentRecord): Promise<void> {
    const { disk } = this.#world.parts;
    if (this.#hasLeft || record.major + record.minor === 0) return;
    if (record !== this.#stored) disk.keep(INCIDENTS_FILE, `${JSON.stringify(record)}\n`);
    this.#stored = record;
    if (this.#mayPublish())
      await within(updateMemberReport(this.#world, 'incidents', record), RESPONSE_MS);
  }

  /** The incident may be that this node has lost its uplink. */
  async #relay(params: RelayedIncident, timeoutMs: number): Promise<boolean> {
    const { view, config } = this.#world.parts.node.controller;
    const others = view.kind === 'agreed' ? view.members.filter((id) => id !== config.self) : [];
    for (const member of others.flatMap((id) => config.names.get(id) ?? [])) {
      const sent = await this.#world.diagnostics.call(
        { method: 'alert.relay', params },
        member,
        timeoutMs + RESPONSE_MS,
      );
      if (sent.ok && sent.value) return true;
    }
    return false;
  }
}
