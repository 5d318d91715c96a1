/** Runs the steps of the DRBD stories on two hosts with their own kernels, and records the state after each step. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import {
  type NodeObservation,
  OBSERVED_BLOCKS,
  type StepRecord,
  STORY_DISK_BYTES,
  STORY_NODES,
  type StoryNode,
  type StoryStep,
} from '@holdfast/simulated-drbd/test/stories.js';
import { query } from './drbd.ts';

/** Longer than `ping-int` plus `ping-timeout`, and than `connect-int`. */
const NETWORK_QUIET_MS = 8000;
const QUIET_MS = 1000;
const SETTLE_MS = 180_000;
const CHANGES_CONNECTION = / (up|adjust|connect|disconnect) |--force r0$/;
const TRANSIENT =
  /cs:(?!StandAlone|WFConnection|Connected|Unconfigured)|ds:(Attaching|Negotiating)/;

const HANDLER = `#!/bin/sh
echo "$1" >>/run/handlers
[ "$1" = fence-peer ] || exit 0
while [ "$(cat /run/handler-exit)" = wait ]; do sleep 0.2; done
exit "$(cat /run/handler-exit)"`;

const OBSERVE = [
  'tail -n +3 /proc/drbd',
  "grep -q ' ro:' /proc/drbd && drbdadm get-gi r0",
  `dd if=/dev/ubdb bs=4096 count=${OBSERVED_BLOCKS} iflag=direct status=none | od -An -v -tu1 -w4096 | cut -c1-4 | xargs`,
  'xargs </run/handlers',
  'cat /run/write',
].join('; echo @; ');

function drbdConf({ all }: SystemdHosts, fencing: string): string {
  const hosts = all.map(
    ({ name, address }) =>
      `on ${name} { device /dev/drbd0; disk /dev/ubdb; address ${address}:7788; meta-disk internal; }`,
  );
  return `global { usage-count no; }
resource r0 {
  disk { fencing ${fencing}; size ${STORY_DISK_BYTES / 1024}K; resync-rate 10M; c-plan-ahead 0; }
  net { timeout 25; ping-int 3; ping-timeout 20; connect-int 3; }
  handlers {
    fence-peer "sh /run/handler fence-peer";
    after-resync-target "sh /run/handler after-resync-target";
  }
  ${hosts.join('\n  ')}
}`;
}

function writeFileCommand(path: string, text: string): string {
  return `cat >${path}.new <<'END'\n${text}\nEND\nmv ${path}.new ${path}`;
}

function writeBlockCommand(block: number, value: number): string {
  const fill = `tr '\\0' '\\${value.toString(8).padStart(3, '0')}' </dev/zero`;
  const dd = `dd of=/dev/drbd0 bs=4096 count=1 seek=${block} iflag=fullblock oflag=direct conv=notrunc,nocreat status=none`;
  const outcome = `if error=$(${fill} | ${dd} 2>&1); then echo done; else echo "\${error##*: }"; fi`;
  return `echo pending >/run/write; (result=$(${outcome}); echo "$result" >/run/write) >/dev/null 2>&1 &`;
}

export class DrbdRecorder {
  readonly #hosts: SystemdHosts;
  readonly #running = new Set<StoryNode>();
  #fencing = 'resource-and-stonith';
  #handlerExit: number | 'wait' = 1;

  constructor(hosts: SystemdHosts) {
    this.#hosts = hosts;
  }

  /** Loads DRBD on hosts that have just booted. */
  async prepare(nodes: readonly StoryNode[]): Promise<void> {
    for (const node of nodes) {
      await this.#query(node, writeFileCommand('/run/handler', HANDLER));
      await this.#query(node, 'touch /run/handlers /run/write && modprobe drbd');
      this.#running.add(node);
    }
    await this.#writeSettings();
  }

  /** Returns the version of the kernel module, from /proc/drbd. */
  version(): Promise<string> {
    return this.#query('haone', 'head -n 1 /proc/drbd');
  }

  async record(step: StoryStep): Promise<Omit<StepRecord, 'story' | 'step'>> {
    const result = step.kind === 'run' ? await this.#run(step.node, step.command) : {};
    await this.#apply(step);
    const isSlow =
      step.kind === 'link' ||
      step.kind === 'power-off' ||
      (step.kind === 'run' && CHANGES_CONNECTION.test(step.command));
    await this.#settle(isSlow ? NETWORK_QUIET_MS : QUIET_MS);
    const nodes = STORY_NODES.filter((node) => this.#running.has(node));
    const observed = nodes.map(async (node) => [node, await this.#observe(node)] as const);
    return { ...result, nodes: Object.fromEntries(await Promise.all(observed)) };
  }

  async #run(node: StoryNode, command: string): Promise<{ code: number; output: string }> {
    const { code, out } = await this.#hosts.host(node).run(`exec 2>&1; ${command}`);
    if (code === null) throw new Error(`${node}: ${command} did not finish`);
    return { code, output: out.trim() };
  }

  #query(node: StoryNode, script: string): Promise<string> {
    return query(this.#hosts.host(node), `set +e; ${script}`);
  }

  async #apply(step: StoryStep): Promise<unknown> {
    const hosts = this.#hosts;
    switch (step.kind) {
      case 'run':
        return undefined;
      case 'write':
        return this.#query(step.node, writeBlockCommand(step.block, step.value));
      case 'open':
        return this.#query(
          step.node,
          'sleep 999 <>/dev/drbd0 >/dev/null 2>&1 & echo $! >/run/holder',
        );
      case 'close':
        return this.#query(step.node, 'kill "$(cat /run/holder)"');
      case 'power-off':
        for (const node of step.nodes) this.#running.delete(node);
        return Promise.all(step.nodes.map((node) => hosts.host(node).powerOff()));
      case 'power-on':
        await Promise.all(step.nodes.map((node) => hosts.host(node).powerOn()));
        return this.prepare(step.nodes);
      case 'link':
        return step.state === 'up' ? hosts.two.mend() : hosts.two.cut();
      case 'handler':
        this.#handlerExit = step.exit;
        return this.#writeSettings();
      case 'fencing':
        this.#fencing = step.policy;
        return this.#writeSettings();
    }
  }

  async #writeSettings(): Promise<void> {
    const commands = [
      writeFileCommand('/etc/drbd.conf', drbdConf(this.#hosts, this.#fencing)),
      writeFileCommand('/run/handler-exit', String(this.#handlerExit)),
    ];
    await this.#onRunningNodes(commands.join('\n'));
  }

  #onRunningNodes(command: string): Promise<readonly string[]> {
    return Promise.all([...this.#running].map((node) => this.#query(node, command)));
  }

  /** Waits until DRBD is in a stable state that has not changed for `quietMs`. */
  async #settle(quietMs: number): Promise<void> {
    const read = async (): Promise<string> =>
      (await this.#onRunningNodes("grep -h -e ' cs:' -e '^[a-zA-Z]' /proc/drbd /run/write")).join();
    const isStable = async (): Promise<true | string> => {
      const before = await read();
      if (TRANSIENT.test(before)) return before;
      await sleep(quietMs);
      return (await read()) === before || before;
    };
    await eventually('DRBD is in a stable state', isStable, {
      timeoutMs: SETTLE_MS,
      intervalMs: 500,
    });
  }

  async #observe(node: StoryNode): Promise<NodeObservation> {
    const output = await this.#query(node, OBSERVE);
    const [proc = '', generations = '', data = '', handlers = '', write = ''] = output
      .split('@')
      .map((part) => part.trim());
    return { proc, generations, data, handlers, write };
  }
}
