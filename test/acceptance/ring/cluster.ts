/**
 * Controls a ring of real processes for fault injection: sends them commands, and kills, suspends and restarts them.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { NamespaceHosts } from '@holdfast/harness/namespaces.js';
import { checkLogs, type LifeLog } from './check.ts';
import { readMemberLog } from './log.ts';
import { type Answer, KEY_FILE, nowMs, type Order } from './orders.ts';

const MEMBER = fileURLToPath(new URL('./member-main.js', import.meta.url));
export const PORT = 5405;

type Status = Answer & { readonly kind: 'status' };

/** One incarnation of a node. */
export class MemberProcess {
  readonly node: number;
  readonly life: number;
  readonly notes: string[] = [];
  /** The memberships that it has reported, oldest first, with the time at which each was installed. */
  readonly rings: { readonly atMs: number; readonly members: string }[] = [];
  isEnded = false;
  /** Its standard error output, which is expected to be empty. */
  words = '';
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (status: Status) => void>();
  #asked = 0;

  constructor(node: number, life: number, command: readonly string[]) {
    this.node = node;
    this.life = life;
    const [program = '', ...args] = command;
    this.#child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.words += text;
    });
    this.#child.on('message', (answer: Answer) => {
      this.#hear(answer);
    });
  }

  order(order: Order): void {
    if (!this.isEnded && this.#child.connected) this.#child.send(order);
  }

  status(): Promise<Status> {
    this.#asked += 1;
    const id = this.#asked;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      this.order({ kind: 'status', id });
    });
  }

  signal(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGKILL') this.isEnded = true;
    this.#child.kill(signal);
  }

  #hear(answer: Answer): void {
    if (answer.kind === 'ring')
      this.rings.push({ atMs: answer.atMs, members: answer.members.join() });
    else if (answer.kind === 'note') this.notes.push(answer.event);
    else if (answer.kind === 'status') {
      this.#waiting.get(answer.id)?.(answer);
      this.#waiting.delete(answer.id);
    }
  }
}

export class RingCluster {
  readonly network: NamespaceHosts;
  readonly lives: MemberProcess[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), 'hf-ring-'));
  readonly #tokenMs: number;

  constructor(network: NamespaceHosts, tokenMs: number) {
    this.network = network;
    this.#tokenMs = tokenMs;
    this.newKey();
  }

  get alive(): readonly MemberProcess[] {
    return this.lives.filter(({ isEnded }) => !isEnded);
  }

  member(node: number): MemberProcess {
    const found = this.alive.find((each) => each.node === node);
    if (found === undefined) throw new Error(`node ${node} does not run`);
    return found;
  }

  newKey(): void {
    writeFileSync(join(this.#folder, KEY_FILE), randomBytes(256), { mode: 0o600 });
  }

  start(node: number): void {
    const { nodes, links, addressOf, enter } = this.network;
    const life = 1 + this.lives.filter((each) => each.node === node).length;
    const addresses = Array.from({ length: links }, (_, link) =>
      Array.from({ length: nodes }, (_each, index) => addressOf(index + 1, link)),
    );
    const choice = {
      node,
      life,
      addresses,
      port: PORT,
      folder: this.#folder,
      tokenMs: this.#tokenMs,
    };
    const command = [...enter(node), process.execPath, MEMBER, JSON.stringify(choice)];
    this.lives.push(new MemberProcess(node, life, command));
  }

  talk(count: number, bytes = 100): void {
    for (const member of this.alive) member.order({ kind: 'talk', count, bytes });
  }

  /** Waits until all these nodes agree that they form a ring. Returns the time taken, in milliseconds. */
  async together(nodes: readonly number[]): Promise<number> {
    const began = nowMs();
    const wanted = nodes.join();
    const isSo = (): boolean =>
      nodes.every((node) => this.member(node).rings.at(-1)?.members === wanted);
    await this.waitFor(isSo, `nodes ${wanted} are a ring`);
    const lastAt = Math.max(...nodes.map((node) => this.member(node).rings.at(-1)?.atMs ?? 0));
    return Math.max(0, lastAt - began);
  }

  async waitFor(isSo: () => boolean | Promise<boolean>, what: string): Promise<void> {
    const check = async (): Promise<unknown> => {
      if (await isSo()) return true;
      const words = this.lives.map((each) => each.words).join('');
      if (words !== '') throw new Error(`a member has ended: ${words}`);
      return this.alive.map(({ node, rings }) => `${node} is in ${rings.at(-1)?.members}`);
    };
    await eventually(what, check, { intervalMs: 20 });
  }

  /** Tells all members to stop sending, and waits until the messages in flight have been delivered. */
  async settle(): Promise<void> {
    for (const member of this.alive) member.order({ kind: 'quiet' });
    let before = '';
    await this.waitFor(async () => {
      const all = await Promise.all(this.alive.map((member) => member.status()));
      const isEmpty = all.every(({ thread }) => thread.ring.depths.queuePayloads === 0);
      const now = all.map(({ heard }) => heard).join();
      const isStill = isEmpty && now === before;
      before = now;
      if (!isStill) await sleep(200);
      return isStill;
    }, 'all is said and heard');
  }

  /** Reads the logs of all members and checks them against each other. */
  verdict(): { readonly logs: readonly LifeLog[]; readonly faults: readonly string[] } {
    const logs = this.lives.map(({ node, life, isEnded }) => ({
      node,
      life,
      isEnded,
      entries: readMemberLog(join(this.#folder, `log-${node}-${life}`)),
    }));
    return { logs, faults: checkLogs(logs) };
  }

  close(): void {
    for (const member of this.alive) member.signal('SIGKILL');
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
