/** Drives the service checks of one daemon, for as long as its configuration has any. */
import type { CheckAnswer } from '@holdfast/base';
import { type Configuration, hasServiceCheck } from '@holdfast/cib';
import {
  type FastCheckInput,
  newFastChecks,
  newServiceChecks,
  type ServiceCheckEffect,
  type ServiceCheckRecord,
  stepFastChecks,
  stepServiceChecks,
} from '@holdfast/recovery';
import type { CheckFaults } from '../agents/check-faults.ts';
import type { Services } from '../agents/services.ts';
import { between } from '../core/random.ts';
import type { Daemon } from './daemon.ts';
import type { StatusReader } from './status-reader.ts';

type Parts = {
  readonly services: Services;
  readonly checkFaults: CheckFaults;
  readonly reader: StatusReader;
  /** Returns the services of another node, or undefined if that node does not respond. */
  readonly servicesOf: (node: string) => Services | undefined;
};

const REVIEW_MS = 1000;
export const CHECK_REPORT = 'holdfast-report-checks';

export class ServiceCheckDriver {
  readonly #daemon: Daemon;
  readonly #parts: Parts;
  readonly #state = newServiceChecks();
  readonly #fastChecks = newFastChecks();
  #configuration: Configuration | undefined;
  #hasChecks = false;
  #isTicking = false;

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
    const { reader } = this.#parts;
    const reading = reader.read();
    if (reading === undefined) return;
    const records = reader.peerEntries(reading, CHECK_REPORT) as readonly ServiceCheckRecord[];
    const situation = { ...reading, records, executor: node.executor, wallMs: machine.wallMs() };
    machine.context.emit('checks-due', { node: machine.name, situation });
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
        machine.context.emit('fast-check-changed', { ...effect, node: machine.name });
        const update = { name: { exact: effect.name }, node: machine.name, value: effect.value };
        daemon.requestForAgent({ kind: 'update-attributes', update: { kind: 'set', ...update } });
      } else
        daemon.later(effect.delayMs, () => {
          const startedAt = machine.now();
          const place = { node: machine.name, resource: effect.service.resource.xmlId };
          this.#query(place, effect.timeoutMs, 5, (answer, dueMs) => {
            const tookMs = machine.now() - startedAt;
            const { attempt } = effect;
            const isTimeout = tookMs > effect.timeoutMs / 2;
            machine.context.emit('fast-check-answered', { ...place, answer, isTimeout });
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

  #perform(effect: ServiceCheckEffect): void {
    const daemon = this.#daemon;
    const { machine } = daemon;
    switch (effect.kind) {
      case 'check':
        this.#check(effect);
        break;
      case 'report': {
        machine.context.emit('checks-reviewed', { node: machine.name, records: effect.records });
        const value = JSON.stringify(effect.records);
        if (value === this.#parts.reader.reportOf(machine.name, CHECK_REPORT)) break;
        const update = {
          name: { exact: CHECK_REPORT },
          node: machine.name,
          value,
          isPrivate: true,
        };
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

  /** A client's check goes to the node that runs the service. It takes the path of the ring. */
  #check({
    attempt,
    resource,
    timeoutMs,
    target,
    client,
  }: ServiceCheckEffect & { kind: 'check' }): void {
    const { services = [] } = this.#parts.reader.read() ?? {};
    const server = services.find((each) => each.resource.xmlId === resource)?.nodes[0];
    const { machine } = this.#daemon;
    const node = (target === client ? server : undefined)?.name ?? machine.name;
    const startedAt = machine.context.now();
    this.#query({ node, resource }, timeoutMs, 200, (answer) => {
      if (node === machine.name)
        machine.context.emit('check-answered', { node, resource, answer, startedAt });
      stepServiceChecks(this.#state, { kind: 'answer', attempt, answer }, machine.now());
      if (answer.result === 'failed') this.#review();
    });
  }

  /** A daemon that is stalled receives the answer later than `dueMs`. */
  #query(
    place: { readonly node: string; readonly resource: string },
    timeoutMs: number,
    slowestMs: number,
    onAnswer: (answer: CheckAnswer, dueMs: number) => void,
  ): void {
    const { machine } = this.#daemon;
    const { services, servicesOf, checkFaults } = this.#parts;
    const reached = place.node === machine.name ? services : servicesOf(place.node);
    const given = reached && checkFaults.answer(place, reached.uptimeMs(place.resource));
    const dueMs = given === undefined ? timeoutMs : between(machine.random, 1, slowestMs);
    this.#daemon.later(dueMs, () => {
      onAnswer(given ?? { result: 'failed', reason: 'no response' }, dueMs);
    });
  }
}
