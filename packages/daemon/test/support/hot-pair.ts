/** Two complete nodes in virtual time, with the fast check of a hot standby. The address `ip` starts on a. */
import { assert, type CheckAnswer, epochMs, instant, resourceId } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import { ask, feed, type Host, pass } from '@holdfast/node/test/support/cluster.js';
import {
  locationXml,
  metaXml,
  primitiveXml,
  startDesign,
} from '@holdfast/node/test/support/failing-resources.js';
import { type FastCheckInput, newFastChecks, stepFastChecks } from '@holdfast/recovery';
import { checkedServices, type Cluster, readClusterStatus } from '@holdfast/status';
import { ADDRESS } from './served-pair.ts';

/** A server that takes longer than the attempt's timeout is seen as hanging. */
export type Behavior = {
  readonly answer?: CheckAnswer;
  readonly ms?: number;
  /** How long the daemon itself is paused. */
  readonly pauseMs?: number;
};

const STEP_MS = 50;
const SUSPENSION = { code: 'unit-suspended', message: '', since: instant(0) };

export class HotPair {
  behave: (node: string) => Behavior = () => ({});
  now = 0;
  /** The nodes on which the unit was stopped through systemd. */
  readonly suspended = new Set<string>();
  readonly notes: string[] = [];
  readonly #pair: ReturnType<typeof startDesign>;
  readonly #reviews: readonly (() => void)[];
  #timers: { readonly at: number; readonly run: () => void }[] = [];

  constructor(meta: Readonly<Record<string, string>> = {}, constraints = '') {
    const all = { 'hot-standby': 'true', 'service-check': 'http://127.0.0.1/', ...meta };
    this.#pair = startDesign({
      resources: `<clone id="c">${metaXml('c', all)}${primitiveXml('web')}</clone>${ADDRESS}`,
      constraints: `<rsc_colocation id="with" rsc="ip" with-rsc="c" score="INFINITY"/>${constraints || locationXml('ip', 'a', 1)}`,
    });
    this.#reviews = this.#pair.c.hosts.map((host) => this.#watch(host));
    this.pass(1500);
  }

  /** The nodes on which a resource has been started, such as `aab`. */
  starts(resource = 'ip'): string {
    const pattern = new RegExp(`^${resource} start on (\\w)`);
    return this.#pair.c.log.flatMap((line) => pattern.exec(line)?.[1] ?? []).join('');
  }

  get holder(): string {
    return this.starts().slice(-1);
  }

  get hasStopped(): boolean {
    return this.#pair.c.log.some((line) => line.startsWith('ip stop'));
  }

  crash(node: string): void {
    const { c } = this.#pair;
    const host = c.hosts.find(({ name }) => name === node);
    assert(host !== undefined, 'the node exists');
    const failure = { reason: 'killed', recovery: 'count' } as const;
    feed(c, host, { kind: 'monitor-due', resource: 'web', failure });
  }

  pass(ms: number): void {
    for (const until = this.now + ms; this.now < until; this.now += STEP_MS) {
      if (this.now % 1000 === 0) for (const review of this.#reviews) review();
      const due = this.#timers.filter(({ at }) => at <= this.now);
      this.#timers = this.#timers.filter(({ at }) => at > this.now);
      for (const { run } of due) run();
      pass(this.#pair.c, STEP_MS, STEP_MS);
    }
  }

  #watch(host: Host): () => void {
    const { name: node } = host;
    const state = newFastChecks();
    const later = (ms: number, run: () => void) => this.#timers.push({ at: this.now + ms, run });
    const take = (input: FastCheckInput): void => {
      for (const effect of stepFastChecks(state, input, this.now))
        if (effect.kind === 'note') this.notes.push(`${node}: ${effect.text}`);
        else if (effect.kind === 'attribute') {
          const { name: exact, value } = effect;
          const update = { kind: 'set', name: { exact }, node, value } as const;
          ask(this.#pair.c, host, { kind: 'update-attributes', update });
        } else
          later(effect.delayMs, () => {
            check(effect);
          });
    };
    const check = ({ attempt, timeoutMs }: { attempt: number; timeoutMs: number }): void => {
      const { answer: given = PASSED, ms = 0, pauseMs = 0 } = this.behave(node);
      const [answer, tookMs] = ms < timeoutMs ? [given, ms] : [NO_RESPONSE, timeoutMs];
      const end = (): void => {
        take({ kind: 'answer', attempt, answer, tookMs, pauseMs });
      };
      if (tookMs === 0) end();
      else later(tookMs, end);
    };
    return () => {
      const cluster: Cluster = readClusterStatus(cibSnapshot(host.machine.controller), epochMs(0));
      const self = cluster.nodeByName.get(node);
      assert(self !== undefined, 'the node is configured');
      const active = this.suspended.has(node) ? [SUSPENSION] : [];
      const warnings = new Map([[resourceId('web'), { sets: new Map(), active }]]);
      const executor = { ...host.machine.executor, warnings };
      const situation = { cluster, self, executor, services: checkedServices(cluster) };
      take({ kind: 'review', situation });
    };
  }
}

const PASSED: CheckAnswer = { result: 'passed' };
const NO_RESPONSE: CheckAnswer = { result: 'failed', reason: 'no response' };
