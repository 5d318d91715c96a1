/** Connects the client links and the service checks to a running node. */
import { isDeepStrictEqual } from 'node:util';
import { errorMessage, monotonicNow, nodeName, note, OCF, wallClockNow } from '@holdfast/base';
import { isConfinedNode } from '@holdfast/base/confinement';
import { type Configuration, everyResource, type NvSet } from '@holdfast/cib';
import { cibSnapshot } from '@holdfast/controller';
import type { Operation } from '@holdfast/executor';
import type { MemberReport } from '@holdfast/ipc/reports';
import type { NodeInput } from '@holdfast/node';
import {
  type ClientLinkEffect,
  type ClientLinkInput,
  Holds,
  isRestorable,
  newClientLinks,
  newServiceChecks,
  type ServiceCheckEffect,
  stepClientLinks,
  stepServiceChecks,
} from '@holdfast/recovery';
import {
  type CheckedService,
  checkedServices,
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  isAddressAgent,
  isLinkedAgent,
  linkedResources,
  readClusterStatus,
} from '@holdfast/status';
import {
  listReport,
  type MemberReportPublisher,
  publishMemberReport,
  readMemberEntries,
} from '../members/reports.ts';
import type { DaemonLog } from '../process/log.ts';
import type { CablingSurvey } from './cabling-survey.ts';
import { networkReports } from './check-reports.ts';
import { runServiceCheck } from './check-runner.ts';
import { mayRestartAlone } from './dead-units.ts';
import { FastCheckDriver } from './fast-checks.ts';
import type { GuestSurvey } from './guest-survey.ts';
import { InterfaceWatch } from './interface-watch.ts';
import { queryNetwork, RouteCache } from './network-query.ts';

type Driver = MemberReportPublisher & {
  readonly parts: { readonly root: string; readonly log: Pick<DaemonLog, 'write'> };
  readonly nodeInput: (input: NodeInput) => void;
};

type Surveys = {
  readonly guests: Pick<GuestSurvey, 'nicsOf'>;
  readonly cabling: Pick<CablingSurvey, 'latest'>;
};

type Reading = {
  readonly cluster: Cluster;
  readonly self: ClusterNode;
  /** Includes the guests. */
  readonly addresses: readonly ClusterResource[];
  readonly services: readonly CheckedService[];
};

const REVIEW_MS = 1000;
/** Rules can change a meta-attribute without any event. */
const READING_AGE_MS_MAX = 60_000;

export class ServiceWatch {
  readonly #driver: Driver;
  readonly #interfaces: InterfaceWatch;
  readonly #links = newClientLinks();
  readonly #fastChecks: FastCheckDriver;
  readonly #surveys: Surveys | undefined;
  readonly #holds = new Holds();
  readonly #routes = new RouteCache();
  readonly #checks = newServiceChecks();
  /** A playground must not contact the hosts that a configuration names. */
  readonly #isConfined: boolean;
  /** The attribute updates that have not been answered yet. */
  readonly #sending = new Set<string>();
  readonly #timer: NodeJS.Timeout;
  #soon: NodeJS.Timeout | undefined;
  #earlyTick: NodeJS.Immediate | undefined;
  #identity: readonly unknown[] = [];
  #reading: Reading | undefined;
  #isClosed = false;
  #lastWarning = '';

  constructor(driver: Driver, surveys?: Surveys) {
    const { log, root } = driver.parts;
    this.#driver = driver;
    this.#surveys = surveys;
    this.#isConfined = isConfinedNode(root);
    this.#interfaces = new InterfaceWatch({ onChange: this.#onLinkEvent, onError: this.#warn });
    this.#fastChecks = new FastCheckDriver({
      log: log.write,
      setAttribute: this.#setAttribute.bind(this),
    });
    this.#timer = setInterval(this.#onTick, REVIEW_MS).unref();
  }

  checked(): readonly CheckedService[] {
    return this.#read()?.services ?? [];
  }

  /**
   * Allows the recurring monitor of a running address to add the address again.
   *
   * A node that has just joined must publish its links before its probes end, or the scheduler takes them to be up.
   */
  prepare(op: Operation): Operation {
    if (op.intervalMs === 0 && op.task === 'monitor' && isLinkedAgent(op.agent))
      this.#earlyTick ??= setImmediate(this.#onTick);
    if (op.intervalMs === 0 || !isAddressAgent(op.agent)) return op;
    const action = this.#driver.parts.node.controller.local.running.get(op.userData);
    const address = this.#reading?.addresses.find(({ xmlId }) => xmlId === op.resource);
    return action?.targetRc === OCF.ok && address !== undefined && isRestorable(address)
      ? { ...op, parameters: { ...op.parameters, CRM_meta_restore: 'true' } }
      : op;
  }

  /** Resolves with true if the unit that the operation has found dead may be restarted alone. */
  async isDispensable(op: Operation, isKnown: boolean): Promise<boolean> {
    const { controller, executor } = this.#driver.parts.node;
    const isExpected = controller.local.running.get(op.userData)?.targetRc === OCF.ok;
    if (this.#reading === undefined || !isExpected) return false;
    return mayRestartAlone({ ...this.#reading, executor }, op, isKnown);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    clearTimeout(this.#soon);
    this.#interfaces.close();
    this.#fastChecks.close();
  }

  readonly #onTick = (): void => {
    this.#earlyTick = undefined;
    this.#withReading((reading) => {
      if (reading.addresses.length > 0) this.#interfaces.keepOpen();
      else this.#interfaces.close();
      this.#reviewLinks(reading);
      this.#reviewChecks(reading);
      const { executor } = this.#driver.parts.node;
      this.#fastChecks.take({ kind: 'review', situation: { ...reading, executor } });
    });
  };

  readonly #onLinkEvent = (): void => {
    this.#withReading(this.#reviewLinks.bind(this));
  };

  readonly #warn = (text: string): void => {
    if (text !== this.#lastWarning)
      this.#driver.parts.log.write(note('warning', 'client-link', text));
    this.#lastWarning = text;
  };

  /** Like the scheduler, this reads the same input on every member, so an error must not end the daemon. */
  #withReading(review: (reading: Reading) => void): void {
    try {
      const reading = this.#read();
      if (reading !== undefined) review(reading);
    } catch (cause) {
      this.#warn(`cannot watch the links and service checks: ${errorMessage(cause)}`);
    }
  }

  #reviewLinks(reading: Reading): void {
    const { interfaces, isReading } = this.#interfaces;
    clearTimeout(this.#soon);
    if (isReading || (interfaces === undefined && reading.addresses.length > 0)) return;
    const { node } = this.#driver.parts;
    const host = { ...reading, interfaces: interfaces ?? [], now: monotonicNow() };
    const replicas = this.#surveys?.cabling.latest?.replicas ?? [];
    const situation = {
      ...host,
      guestNics: (resource: string) => this.#surveys?.guests.nicsOf(resource) ?? [],
      reports: networkReports(node, onlinePeers(reading)),
      holds: this.#holds.review({ ...host, replicas, warnings: node.executor.warnings }),
    };
    this.#stepLinks({ kind: 'review', situation });
  }

  #stepLinks(input: ClientLinkInput): void {
    for (const effect of stepClientLinks(this.#links, input, monotonicNow()))
      this.#performForLinks(effect);
  }

  #performForLinks(effect: ClientLinkEffect): void {
    const driver = this.#driver;
    switch (effect.kind) {
      case 'attribute':
        this.#setAttribute(effect.name, effect.value);
        break;
      case 'query':
        void queryNetwork(effect.query, this.#routes).then((result) => {
          this.#stepLinks({ kind: 'queried', query: effect.query, result });
          this.#onLinkEvent();
        });
        break;
      case 'retry-start': {
        const [node, operation] = [nodeName(this.#name()), { task: 'start', intervalMs: 0 }];
        void driver.request({ kind: 'cleanup', resource: effect.resource, node, operation });
        break;
      }
      case 'report':
        if (!isDeepStrictEqual(effect.reports, networkReports(driver.parts.node, [this.#name()])))
          this.#publish('networks', listReport(effect.reports));
        break;
      case 'review-soon':
        this.#soon = setTimeout(this.#onLinkEvent, effect.delayMs).unref();
        break;
      case 'monitor-due':
      case 'note':
        this.#perform(effect);
    }
  }

  #reviewChecks(reading: Reading): void {
    const { node } = this.#driver.parts;
    const situation = {
      ...reading,
      records: readMemberEntries(node, 'checks', onlinePeers(reading)),
      executor: node.executor,
      wallMs: wallClockNow(),
    };
    for (const effect of stepServiceChecks(
      this.#checks,
      { kind: 'review', situation },
      monotonicNow(),
    ))
      this.#perform(effect);
  }

  #perform(effect: ServiceCheckEffect): void {
    const { node, log } = this.#driver.parts;
    switch (effect.kind) {
      case 'check':
        void runServiceCheck(effect.target, effect.timeoutMs, effect.client).then((answer) => {
          const input = { kind: 'answer', attempt: effect.attempt, answer } as const;
          stepServiceChecks(this.#checks, input, monotonicNow());
          if (answer.result === 'failed') this.#withReading(this.#reviewChecks.bind(this));
        });
        break;
      case 'report':
        if (!isDeepStrictEqual(effect.records, readMemberEntries(node, 'checks', [this.#name()])))
          this.#publish('checks', listReport(effect.records));
        break;
      case 'monitor-due':
        this.#driver.nodeInput(effect);
        break;
      case 'note':
        log.write(effect);
    }
  }

  #publish<Name extends 'checks' | 'networks'>(
    name: Name,
    report: MemberReport<Name> | null,
  ): void {
    this.#sendOnce(`${name} ${JSON.stringify(report)}`, () =>
      publishMemberReport(this.#driver, name, report),
    );
  }

  #setAttribute(name: string, value: string | null): void {
    const update = {
      kind: 'set',
      name: { exact: name },
      node: nodeName(this.#name()),
      value,
    } as const;
    this.#sendOnce(`${name} ${value ?? ''}`, () =>
      this.#driver.request({ kind: 'update-attributes', update }),
    );
  }

  #sendOnce(key: string, send: () => Promise<unknown>): void {
    if (this.#sending.has(key)) return;
    this.#sending.add(key);
    void send().then(() => this.#sending.delete(key));
  }

  #name(): string {
    const { config } = this.#driver.parts.node.controller;
    return config.names.get(config.self) ?? '';
  }

  /** The status is read on the main thread, so that happens only after a change, and only if it is needed. */
  #read(): Reading | undefined {
    const { controller } = this.#driver.parts.node;
    const { view, safeMode, store, replica } = controller;
    if (this.#isClosed || this.#isConfined || view.kind !== 'agreed' || safeMode.own !== undefined)
      return undefined;
    const period = Math.floor(monotonicNow() / READING_AGE_MS_MAX);
    const identity = [store.configuration, view.id, period, ...replica.nodes.values()];
    if (identity.every((each, index) => each === this.#identity[index])) return this.#reading;
    this.#identity = identity;
    if (this.#reading === undefined && !needsWatch(store.configuration)) return undefined;
    const cluster = readClusterStatus(cibSnapshot(controller), wallClockNow());
    const self = cluster.nodeByName.get(this.#name());
    const addresses = linkedResources(cluster.resources);
    this.#reading = self && { cluster, self, addresses, services: checkedServices(cluster) };
    return this.#reading;
  }
}

function onlinePeers({ cluster, self }: Reading): readonly string[] {
  return cluster.nodes.filter((each) => each.isOnline && each !== self).map(({ name }) => name);
}

function needsWatch({ resources, resourceDefaults }: Configuration): boolean {
  return (
    resourceDefaults.some(setsCheck) ||
    [...everyResource(resources)].some(
      (each) =>
        each.meta.some(setsCheck) || (each.kind === 'primitive' && isLinkedAgent(each.agent)),
    )
  );
}

function setsCheck({ pairs }: NvSet): boolean {
  return pairs.some(({ name }) => name === 'service-check');
}
