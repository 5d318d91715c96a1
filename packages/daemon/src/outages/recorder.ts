/**
 * Keeps a node's record of outages.
 *
 * Every member observes the services and stores its own ledger, so a failover loses nothing. The most senior member
 * leads: it publishes each change, and its account prevails. The others publish when the membership changes, which fills
 * the times that the leader has missed. An empty or outdated ledger therefore never erases another.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow, ok, type Result, wallClockNow } from '@holdfast/base';
import { type ServiceState, serviceStates } from '@holdfast/crm-status';
import type { Finding, Methods, ServiceIncident, ServiceRecord } from '@holdfast/ipc';
import { parseReport } from '@holdfast/ipc/reports';
import type { ServiceCheckRecord } from '@holdfast/recovery';
import {
  type Cluster,
  isHotStandby,
  primitivesOf,
  serviceResourceIds,
  tiedResources,
} from '@holdfast/status';
import { publishMemberReport, readMemberReports } from '../members/reports.ts';
import type { NodeDriver } from '../node/driver.ts';
import { serviceCheckFacts } from '../services/check-reports.ts';
import { OUTAGES_FILE, readAdvisoryRecord } from '../storage/load-state.ts';
import type { CauseFacts } from './causes.ts';
import { recordChanges } from './changes.ts';
import { type RoleEvent, RoleEvents } from './events.ts';
import { FirstStarts, lostResources } from './first-starts.ts';
import { endOf, openPeriod, serviceRecord } from './history.ts';
import { type Clocks, OutageLedger, PACKED_LENGTH_MAX, type Sighting } from './ledger.ts';
import { renamedServices, serviceIdentities, type ServiceIdentities } from './renames.ts';
import { observedService, withProbedResources } from './roles.ts';
import { type Interruption, ServiceTimelines } from './timelines.ts';

/** The stored time is the beginning of a blackout. A larger file is refreshed less often. */
const REFRESH = { everyMs: 55_000, perBytes: 4096 };

const SETTLING = { polls: 60, everyMs: 100 };

const recorders = new WeakMap<NodeDriver, OutageRecorder>();

export function outageRecorder(world: NodeDriver): OutageRecorder {
  const recorder = recorders.get(world) ?? new OutageRecorder(world);
  recorders.set(world, recorder);
  return recorder;
}

export async function apiOutages(
  { world }: { readonly world: NodeDriver },
  { isSettled = false }: Methods['cluster.outages']['params'],
): Promise<Result<Methods['cluster.outages']['result'], never>> {
  const recorder = outageRecorder(world);
  for (let polls = isSettled ? SETTLING.polls : 0; polls > 0 && recorder.isBehind; polls -= 1)
    await sleep(SETTLING.everyMs);
  return ok({ records: recorder.records() });
}

function readClocks(): Clocks {
  return { wallMs: Math.round(wallClockNow()), monotonicMs: monotonicNow() };
}

function tiedServices(
  found: Cluster,
  states: readonly ServiceState[],
): (a: string, b: string) => boolean {
  const mains = new Map(states.map(({ service }) => [service.name, service.main]));
  let tiedTo: ReturnType<typeof tiedResources> | undefined;
  return (a, b) => {
    const [one, other] = [mains.get(a), mains.get(b)];
    tiedTo ??= tiedResources(found);
    return one !== undefined && other !== undefined && tiedTo(one).includes(other);
  };
}

type Observation = CauseFacts & Clocks & { readonly checks: readonly ServiceCheckRecord[] };

class OutageRecorder {
  readonly #world: NodeDriver;
  readonly #ledger: OutageLedger;
  readonly #starts = new FirstStarts();
  readonly #events = new RoleEvents();
  readonly #timelines = new ServiceTimelines();
  readonly #merged = new Map<string, string>();
  #known: { readonly version: string; readonly services: ServiceIdentities } | undefined;
  #taken: RoleEvent[] = [];
  #published = '';
  #stored = { histories: '', at: 0 };

  constructor(world: NodeDriver) {
    this.#world = world;
    const stored = readAdvisoryRecord(world.parts.disk.directory, OUTAGES_FILE);
    this.#ledger = new OutageLedger(parseReport('outages', stored) ?? {}, readClocks());
    world.parts.log.subscribe((note) => {
      this.#events.add(note, world.parts.node.controller.store.root, monotonicNow());
    });
  }

  /** True if the record may change with time alone. */
  get isUnsettled(): boolean {
    return [...this.#ledger.histories].some(([name, { isNew }]) => {
      const state = this.#starts.entered(name)?.state;
      return state === 'down' || (isNew && state !== 'stopped');
    });
  }

  /** True if operations have ended that the record does not reflect yet. */
  get isBehind(): boolean {
    return this.#events.hasAny || this.#taken.length > 0;
  }

  records(): readonly ServiceRecord[] {
    const { wallMs } = this.#advance();
    return [...this.#ledger.histories].map(([name, each]) => serviceRecord(name, each, wallMs));
  }

  withProbes(found: Cluster, findings: readonly Finding[]): readonly Finding[] {
    return withProbedResources(found, findings, this.#timelines);
  }

  /** Returns the states of the services, with `starting` for a first start that has not failed. */
  states(found: Cluster, findings: readonly Finding[]): readonly ServiceState[] {
    this.#followRenames(found);
    const [lost, at] = [lostResources(found, findings), monotonicNow()];
    return serviceStates(found, findings).map((each) =>
      each.state === 'down' && this.#isNew(each) && !this.#starts.hasFailed(each, lost, at)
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

  /** Call this when the status is read. The next `observe` gets that status, and uses the events up to now. */
  takeEvents(): readonly RoleEvent[] {
    this.#taken = this.#events.take();
    return this.#taken;
  }

  observe(states: readonly ServiceState[], facts: CauseFacts): void {
    const { found } = facts;
    const online = found.nodes.filter(({ isOnline }) => isOnline).map(({ name }) => name);
    const checks = serviceCheckFacts(this.#world.parts.node, online).records;
    const observation = { ...facts, ...this.#advance(), checks };
    const now = observation.monotonicMs;
    const wasNew = states.filter(this.#isNew.bind(this));
    for (const { name } of wasNew.map(({ service }) => service))
      if (this.#starts.entered(name)?.state !== 'serving') this.#timelines.forget(name);
    const interruptions = this.#timelines.advance(
      this.#taken.splice(0),
      states.flatMap((each) => observedService(found, each)),
      { now, isTied: tiedServices(found, states) },
    );
    // A service may wait for any other resource, or for its own check.
    const isProgressing = (): boolean =>
      found.resources.flatMap(primitivesOf).some(({ pending }) => pending !== undefined) ||
      checks.some(({ startLimitMs }) => startLimitMs !== null);
    this.#starts.observe(states, isProgressing, now);
    const sightings = states.map((each): [string, Sighting] => {
      const isNew = wasNew.includes(each) && this.#starts.isPending(each, now);
      const own = isNew ? [] : (interruptions.get(each.service.name) ?? []);
      return [each.service.name, { isNew, changes: this.#changesOf(each, own, observation) }];
    });
    this.#ledger.observe(new Map(sightings));
    if (states.length > 0) this.#exchange();
    this.store();
  }

  /** A node without quorum cannot tell whether another partition serves the clients. */
  interrupt(): void {
    this.#ledger.interrupt();
    this.#timelines.forget();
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

  #advance(): Clocks {
    const clocks = readClocks();
    this.#ledger.advance(clocks);
    return clocks;
  }

  #isNew({ service: { name } }: ServiceState): boolean {
    return (
      this.#ledger.histories.get(name)?.isNew !== false ||
      this.#starts.isLongStopped(name, monotonicNow())
    );
  }

  #changesOf(
    state: ServiceState,
    interruptions: readonly Interruption[],
    observation: Observation,
  ): Sighting['changes'] {
    const { wallMs: nowMs, monotonicMs: now, checks } = observation;
    const { service } = state;
    const history = this.#ledger.histories.get(service.name);
    const { at = now } = this.#starts.entered(service.name) ?? {};
    // The move of a hot standby's address is far shorter than the time between two observations.
    const isUnconfirmed = state.state === 'down' && isHotStandby(service.main) && at === now;
    if (isUnconfirmed && openPeriod(history)?.kind !== 'down')
      return [{ atMs: nowMs, condition: undefined }];
    const ids = serviceResourceIds(service);
    const wallOf = (time: number): number => Math.round(nowMs - (now - time));
    return recordChanges(state, interruptions, {
      ...{ ...observation, nowMs, wallOf, observedAtMs: this.#ledger.seenAtMs },
      recordedUntilMs: history === undefined ? nowMs : endOf(history),
      checks: checks.filter(({ resource }) => ids.includes(resource)),
      enteredAtMs: wallOf(at),
    });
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
