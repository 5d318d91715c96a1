/**
 * Keeps a node's record of outages.
 *
 * Every member observes the services and stores its own ledger, so a failover loses nothing. The most senior member
 * leads: it publishes each change, and its account prevails. The others publish when the membership changes, which fills
 * the times that the leader has missed. An empty or outdated ledger therefore never erases another.
 */
import { monotonicNow, ok, type Result, wallClockNow } from '@holdfast/base';
import { failoversInLog, type ServiceState, serviceStates } from '@holdfast/crm-status';
import { findingRule, findingsFrom, inconclusiveFindings } from '@holdfast/findings';
import type { Finding, Methods, ServiceIncident, ServiceRecord } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';
import {
  type Cluster,
  downServices,
  isHotStandby,
  primitivesOf,
  serviceResourceIds,
} from '@holdfast/status';
import { publishMemberReport, readMemberReports } from '../members/reports.ts';
import type { NodeDriver } from '../node/driver.ts';
import { serviceCheckFacts } from '../services/check-reports.ts';
import { OUTAGES_FILE, readAdvisoryRecord } from '../storage/load-state.ts';
import { OutageBeginnings } from './beginnings.ts';
import { type Condition, endOf, openPeriod, serviceRecord } from './history.ts';
import { type Clocks, OutageLedger, PACKED_LENGTH_MAX, type Sighting } from './ledger.ts';
import { renamedServices, serviceIdentities, type ServiceIdentities } from './renames.ts';

/** A first start has succeeded after `servedMs` of service, and has failed after `stalledMs` without progress. */
const FIRST_START = { servedMs: 3000, stalledMs: 20_000 };
/** The stored time is the beginning of a blackout. A larger file is refreshed less often. */
const REFRESH = { everyMs: 55_000, perBytes: 4096 };

const recorders = new WeakMap<NodeDriver, OutageRecorder>();

export function outageRecorder(world: NodeDriver): OutageRecorder {
  const recorder = recorders.get(world) ?? new OutageRecorder(world);
  recorders.set(world, recorder);
  return recorder;
}

export function apiOutages({
  world,
}: {
  readonly world: NodeDriver;
}): Promise<Result<Methods['cluster.outages']['result'], never>> {
  return Promise.resolve(ok({ records: outageRecorder(world).records() }));
}

function readClocks(): Clocks {
  return { wallMs: Math.round(wallClockNow()), monotonicMs: monotonicNow() };
}

/** Returns the resources that were only on silent members. The log has no failover for them yet. */
function lostResources(found: Cluster, findings: readonly Finding[]): ReadonlySet<string> {
  const silent = findings.flatMap(({ code, subject }) => (code === 'member-silent' ? subject : []));
  const down = silent.length === 0 ? [] : downServices(found, silent);
  return new Set(down.flatMap(({ id, reason }) => (reason === 'lost' ? id : [])));
}

class OutageRecorder {
  readonly #world: NodeDriver;
  readonly #ledger: OutageLedger;
  /** The state of each service, and the monotonic time at which it was entered. */
  #entered = new Map<string, { readonly state: ServiceState['state']; readonly at: number }>();
  #progressAt = monotonicNow();
  readonly #beginnings = new OutageBeginnings();
  readonly #merged = new Map<string, string>();
  #known: { readonly version: string; readonly services: ServiceIdentities } | undefined;
  #published = '';
  #stored = { histories: '', at: 0 };

  constructor(world: NodeDriver) {
    this.#world = world;
    const stored = readAdvisoryRecord(world.parts.disk.directory, OUTAGES_FILE);
    this.#ledger = new OutageLedger(parseReport('outages', stored) ?? {}, readClocks());
  }

  /** True if the record may change with time alone. */
  get isUnsettled(): boolean {
    if (this.#beginnings.unconfirmed.size > 0) return true;
    return [...this.#ledger.histories].some(
      ([name, each]) =>
        openPeriod(each)?.kind === 'down' ||
        (each.isNew && this.#entered.get(name)?.state !== 'stopped'),
    );
  }

  records(): readonly ServiceRecord[] {
    const nowMs = this.#advance();
    return [...this.#ledger.histories].map(([name, each]) => serviceRecord(name, each, nowMs));
  }

  /** Returns the states of the services, with `starting` for a first start that has not failed. */
  states(found: Cluster, findings: readonly Finding[]): readonly ServiceState[] {
    this.#followRenames(found);
    const lost = lostResources(found, findings);
    return serviceStates(found, findings).map((each) =>
      each.state === 'down' && this.#isFirstStart(each, lost)
        ? { ...each, state: 'starting' }
        : each,
    );
  }

  /** Gives each incident the beginning of its earliest open outage. */
  dated(incidents: readonly ServiceIncident[]): readonly ServiceIncident[] {
    this.#advance();
    return incidents.map((incident) => {
      const times = incident.services
        .map((name) => openPeriod(this.#ledger.histories.get(name)))
        .flatMap((open) => (open?.kind === 'down' ? Math.max(0, open.fromMs) : []));
      return times.length === 0 ? incident : { ...incident, sinceMs: Math.min(...times) };
    });
  }

  observe(
    found: Cluster,
    states: readonly ServiceState[],
    incidents: readonly ServiceIncident[],
  ): void {
    const [nowMs, at] = [this.#advance(), monotonicNow()];
    this.#entered = new Map(
      states.map(({ service: { name }, state }) => {
        const before = this.#entered.get(name);
        return [name, before?.state === state ? before : { state, at }];
      }),
    );
    if (states.some(({ state }) => state === 'starting') && this.#isProgressing(found))
      this.#progressAt = at;
    const hotDown = states.flatMap(({ state, service: { name, main } }) =>
      state === 'down' && isHotStandby(main) ? name : [],
    );
    this.#beginnings.observe(states, hotDown, nowMs);
    const sightings = states.map((each): [string, Sighting] => [
      each.service.name,
      { isNew: this.#staysNew(each), condition: this.#conditionOf(each, incidents, nowMs) },
    ]);
    this.#ledger.observe(new Map(sightings));
    if (states.length > 0) this.#exchange();
    this.store();
  }

  /** A node without quorum cannot tell whether another partition serves the clients. */
  interrupt(): void {
    this.#ledger.interrupt();
    this.#merged.clear();
    this.#published = '';
  }

  store(isFinal = false): void {
    if (this.#ledger.histories.size === 0 && this.#stored.histories === '') return;
    const [packed, at] = [this.#ledger.pack(), monotonicNow()];
    const { histories } = packed;
    const refreshMs = REFRESH.everyMs * Math.ceil(histories.length / REFRESH.perBytes);
    if (!isFinal && histories === this.#stored.histories && at - this.#stored.at < refreshMs)
      return;
    this.#stored = { histories, at };
    this.#world.parts.disk.keep(OUTAGES_FILE, `${JSON.stringify(packed)}\n`);
  }

  #followRenames(found: Cluster): void {
    const version = `${found.cib.version.adminEpoch}.${found.cib.version.epoch}`;
    if (version === this.#known?.version) return;
    const services = serviceIdentities(found);
    for (const [from, to] of renamedServices(this.#known?.services ?? services, services))
      this.#ledger.rename(from, to);
    this.#known = { version, services };
  }

  #advance(): number {
    const clocks = readClocks();
    this.#ledger.advance(clocks);
    return clocks.wallMs;
  }

  #isFirstStart(state: ServiceState, lost: ReadonlySet<string>): boolean {
    const { service, findings } = state;
    if (this.#ledger.histories.get(service.name)?.isNew === false) return false;
    const entered = this.#entered.get(service.name);
    const isStalled =
      entered?.state === 'starting' &&
      monotonicNow() - Math.max(entered.at, this.#progressAt) > FIRST_START.stalledMs;
    const hasFailed = findings.some(
      ({ code, subject }) =>
        code === 'no-quorum' || findingRule(code).isFailure === true || lost.has(subject),
    );
    return !isStalled && !hasFailed && this.#lossTimes(state).length === 0;
  }

  /** A service may wait for any other resource, or for its own check. */
  #isProgressing({ resources, nodes }: Cluster): boolean {
    const online = nodes.filter(({ isOnline }) => isOnline).map(({ name }) => name);
    return (
      resources.flatMap(primitivesOf).some(({ pending }) => pending !== undefined) ||
      serviceCheckFacts(this.#world.parts.node, online).records.some(
        ({ startLimitMs }) => startLimitMs !== null,
      )
    );
  }

  #staysNew({ service: { name }, state }: ServiceState): boolean {
    if (this.#ledger.histories.get(name)?.isNew === false || state === 'down') return false;
    if (state === 'starting' || state === 'stopped') return true;
    return monotonicNow() - (this.#entered.get(name)?.at ?? 0) < FIRST_START.servedMs;
  }

  #conditionOf(
    state: ServiceState,
    incidents: readonly ServiceIncident[],
    nowMs: number,
  ): Condition | undefined {
    if (state.state === 'unknown')
      return { kind: 'unknown', fromMs: nowMs, cause: unknownCause(state) };
    if (state.state !== 'down') return undefined;
    const { problem = findingsFrom('down', state.findings)[0]?.code ?? '' } =
      incidents.find(({ services }) => services.includes(state.service.name)) ?? {};
    const history = this.#ledger.histories.get(state.service.name);
    const isOpen = openPeriod(history)?.kind === 'down';
    if (!isOpen && this.#beginnings.unconfirmed.has(state.service.name)) return undefined;
    const past = { recordedUntilMs: history && endOf(history), lossTimes: this.#lossTimes(state) };
    return { kind: 'down', fromMs: this.#beginnings.of(state, past, nowMs), cause: problem };
  }

  /** Returns when the nodes that were last lost with a part of this service were last heard. */
  #lossTimes({ service }: ServiceState): readonly number[] {
    const ids = [...serviceResourceIds(service), service.address?.xmlId];
    const replicas = service.resources
      .filter(({ isPromotable }) => isPromotable)
      .flatMap(primitivesOf);
    return failoversInLog(
      { node: '', events: this.#world.parts.log.failovers.lines },
      {
        isKnown: (id) => ids.includes(id),
        isInstance: (id) => replicas.some(({ xmlId }) => xmlId === id),
      },
    )
      .filter(({ resources }) => resources.length > 0)
      .map(({ lastSeenMs, agreedMs }) => lastSeenMs ?? agreedMs);
  }

  #exchange(): void {
    const { node, confFile } = this.#world.parts;
    const { replica, config } = node.controller;
    const self: string = confFile.configured.self.name;
    const reports = readMemberReports(node, 'outages');
    // A member that has not yet published a report cannot lead.
    const members = replica.seniority
      .flatMap((id): string | readonly string[] => config.names.get(id) ?? [])
      .filter((name) => name === self || reports.has(name));
    for (const name of members.filter((each) => each !== self)) {
      const report = reports.get(name) ?? {};
      const prevails = name === members[0] && report.isLeader === true;
      const key = JSON.stringify([prevails, report]);
      if (this.#merged.get(name) !== key) this.#ledger.merge(report, prevails);
      this.#merged.set(name, key);
    }
    const [packed, isLeader] = [this.#ledger.pack(), members[0] === self];
    const key = JSON.stringify([members, isLeader && packed.histories]);
    if (key === this.#published && reports.has(self)) return;
    this.#published = key;
    const fitting = packed.histories.length <= PACKED_LENGTH_MAX ? packed : {};
    void publishMemberReport(this.#world, 'outages', { ...fitting, isLeader });
  }
}

function unknownCause({ findings, nodes }: ServiceState): string {
  if (findings.some(({ code }) => code === 'nodes-separated'))
    return 'the client network was split';
  if (nodes.length === 0) return 'not monitored in safe mode';
  return inconclusiveFindings(findings).length > 0
    ? 'its check or monitor had no result'
    : 'not monitored during maintenance';
}
