/** Drives the service checks of one daemon, for as long as its configuration has any. */
import { newestAttribute } from '@holdfast/attributes';
import { type CheckAnswer, epochMs } from '@holdfast/base';
import { type Configuration, hasServiceCheck } from '@holdfast/cib';
import { cibSnapshot } from '@holdfast/controller';
import {
  type CheckSituation,
  type FastCheckInput,
  newFastChecks,
  newServiceChecks,
  type ServiceCheckEffect,
  type ServiceCheckRecord,
  stepFastChecks,
  stepServiceChecks,
} from '@holdfast/recovery';
import { checkedServices, readClusterStatus } from '@holdfast/status';
import type { CheckFaults } from '../agents/check-faults.ts';
import type { Services } from '../agents/services.ts';
import { between } from '../core/random.ts';
import type { Daemon } from './daemon.ts';

type Parts = { readonly services: Services; readonly checkFaults: CheckFaults };
type Reading = Pick<CheckSituation, 'cluster' | 'services'>;

const REVIEW_MS = 1000;
const REPORT = 'holdfast-report-checks';

export class ServiceCheckDriver {
  readonly #daemon: Daemon;
  readonly #parts: Parts;
  readonly #state = newServiceChecks();
  readonly #fastChecks = newFastChecks();
  #configuration: Configuration | undefined;
  #hasChecks = false;
  #isTicking = false;
  #read: { readonly identity: readonly unknown[]; readonly reading: Reading } | undefined;

  constructor(daemon: Daemon, parts: Parts) {
    this.#daemon = daemon;
    this.#parts = parts;
  }

  /** Call this whenever the configuration may have changed. Without checks, it leaves no trace in the history. */
  update(): void {
    const { configuration } = this.#daemon.node.controller.store;
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    this.#hasChecks = configuration.resources.some((top) => hasServiceCheck(configuration, top));
    if (!this.#hasChecks || this.#isTicking) return;
    this.#isTicking = true;
    this.#daemon.later(REVIEW_MS, this.#tick);
  }

  readonly #tick = (): void => {
    this.#review();
    this.#isTicking = this.#hasChecks;
    if (this.#isTicking) this.#daemon.later(REVIEW_MS, this.#tick);
  };

  #review(): void {
    const { node, machine } = this.#daemon;
    const { view, safeMode } = node.controller;
    if (view.kind !== 'agreed' || safeMode.own !== undefined) return;
    const reading = this.#reading(view.id);
    const self = reading.cluster.nodeByName.get(machine.name);
    if (self === undefined) return;
    const records = reading.cluster.nodes
      .filter((each) => each.isOnline && each !== self)
      .flatMap(({ name }) => JSON.parse(this.#reportOf(name)) as readonly ServiceCheckRecord[]);
    const situation = { ...reading, self, records, executor: node.executor };
    const effects = stepServiceChecks(this.#state, { kind: 'review', situation }, machine.now());
    for (const effect of effects) this.#perform(effect);
    this.#stepFastChecks({ kind: 'review', situation });
  }

  #stepFastChecks(input: FastCheckInput): void {
    const daemon = this.#daemon;
    const { machine } = daemon;
    for (const effect of stepFastChecks(this.#fastChecks, input, machine.now())) {
      if (effect.kind === 'note') {
        if (effect.event === 'fast-check-limit')
          machine.context.emit('false-alarm', { node: machine.name });
        this.#perform(effect);
      } else if (effect.kind === 'attribute') {
        const update = { name: { exact: effect.name }, node: machine.name, value: effect.value };
        daemon.requestForAgent({ kind: 'update-attributes', update: { kind: 'set', ...update } });
      } else
        daemon.later(effect.delayMs, () => {
          const startedAt = machine.now();
          this.#query(effect.service.resource.xmlId, effect.timeoutMs, 5, (answer, dueMs) => {
            const tookMs = machine.now() - startedAt;
            const { attempt } = effect;
            this.#stepFastChecks({
              kind: 'answer',
              attempt,
              answer,
              tookMs,
              pauseMs: tookMs - dueMs,
            });
          });
        });
    }
  }

  #reading(view: string): Reading {
    const { node, machine } = this.#daemon;
    const identity = [this.#configuration, view, ...node.controller.replica.nodes.values()];
    const known = this.#read;
    if (known !== undefined && identity.every((each, index) => each === known.identity[index]))
      return known.reading;
    const cluster = readClusterStatus(cibSnapshot(node.controller), epochMs(machine.wallMs()));
    this.#read = { identity, reading: { cluster, services: checkedServices(cluster) } };
    return this.#read.reading;
  }

  #reportOf(name: CheckSituation['self']['name']): string {
    const state = this.#daemon.node.controller.replica.nodes.get(name);
    return (state && newestAttribute(state, REPORT)) ?? '[]';
  }

  #perform(effect: ServiceCheckEffect): void {
    const daemon = this.#daemon;
    const { machine } = daemon;
    switch (effect.kind) {
      case 'check':
        this.#check(effect);
        break;
      case 'report': {
        const value = JSON.stringify(effect.records);
        if (value === this.#reportOf(machine.name)) break;
        const update = { name: { exact: REPORT }, node: machine.name, value, isPrivate: true };
        daemon.requestForAgent({ kind: 'update-attributes', update: { kind: 'set', ...update } });
        break;
      }
      case 'monitor-due':
        if (effect.failure !== undefined)
          machine.context.emit('check-failed', { node: machine.name, resource: effect.resource });
        daemon.input(effect);
        break;
      case 'note':
        machine.log(`[${effect.event}] ${effect.text}`);
    }
  }

  /** The world has no client network, so only the node that runs a service checks it. */
  #check({ attempt, resource, timeoutMs }: ServiceCheckEffect & { kind: 'check' }): void {
    this.#query(resource, timeoutMs, 200, (answer) => {
      const now = this.#daemon.machine.now();
      stepServiceChecks(this.#state, { kind: 'answer', attempt, answer }, now);
      if (answer.result === 'failed') this.#review();
    });
  }

  /** A daemon that is stalled receives the answer later than `dueMs`. */
  #query(
    resource: string,
    timeoutMs: number,
    slowestMs: number,
    onAnswer: (answer: CheckAnswer, dueMs: number) => void,
  ): void {
    const { machine } = this.#daemon;
    const { services, checkFaults } = this.#parts;
    const given = checkFaults.answer({ node: machine.name, resource }, services.uptimeMs(resource));
    const dueMs = given === undefined ? timeoutMs : between(machine.random, 1, slowestMs);
    this.#daemon.later(dueMs, () => {
      onAnswer(given ?? { result: 'failed', reason: 'no response' }, dueMs);
    });
  }
}
