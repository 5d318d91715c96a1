/** Runs the model for the unit tests of other packages. Each call returns when the pair has reached a stable state. */
import assert from 'node:assert/strict';
import {
  BLOCK_BYTES,
  type CommandResult,
  type DiskCondition,
  type DrbdNodeStatus,
  drbdStatus,
  FENCE_PEER_EXIT,
  type FencingPolicy,
  formatProcDrbd,
} from '@holdfast/simulated-drbd';
import t, { type Test } from 'tap';
import { type VirtualNode, VirtualPair } from './virtual-pair.ts';

export type DrbdVersion = 8 | 9;

export type CommandPairOptions = {
  readonly version: DrbdVersion;
  readonly fencing?: FencingPolicy;
  /** The fence-peer handler in drbd.conf. The default is LINBIT's handler for the version. */
  readonly handler?: string | undefined;
};

/** Long enough to detect a lost peer, and to connect and resynchronize. */
const SETTLE_MS = 2000;
const BLOCKS = 8;
const QUERY = /^(dump|get-gi|status|show)$/;

/** Defines one test for each DRBD version. */
export function testEachVersion(
  name: string,
  test: (t: Test, version: DrbdVersion) => Promise<void>,
): void {
  for (const version of [8, 9] as const)
    void t.test(`DRBD ${version}: ${name}`, (t) => test(t, version));
}

/** The nodes haone and hatwo, whose resource r0 is synchronized and down. */
export class CommandPair {
  /** The exit code of every fence-peer handler. The default permits even a promotion that causes a split brain. */
  handlerExit: number = FENCE_PEER_EXIT.outdated;
  readonly #pair: VirtualPair;
  readonly #handler: string | undefined;
  #blocksUsed = 0;

  constructor({ version, fencing = 'resource-and-stonith', handler }: CommandPairOptions) {
    const sizeBytes = BLOCKS * BLOCK_BYTES;
    this.#pair = new VirtualPair({ sizeBytes, isSynchronized: true, fencing, config: { version } });
    this.#handler = handler;
  }

  /** Returns undefined if the resource is down. */
  status(name: string): DrbdNodeStatus | undefined {
    const { state } = this.#node(name);
    return state && drbdStatus(state);
  }

  /** Returns undefined for a command that does not concern DRBD. */
  run(name: string, words: readonly string[]): CommandResult | undefined {
    const node = this.#node(name);
    const line = words.join(' ');
    if (line === 'uname -n') return printed(`${name}\n`);
    if (line === 'cat /proc/drbd')
      return printed(formatProcDrbd(this.status(name), node.state?.config));
    if (!/^drbd(adm|setup) /.test(line)) return undefined;
    const id = this.#pair.command(node, line);
    if (!QUERY.test(words[1] ?? '')) this.#settle();
    const result = this.#pair.results.get(id);
    assert(typeof result === 'object', `${name}: ${line} does not finish`);
    const stdout = result.stdout.replace(/\S+crm-fence-peer\S*\.sh/, (own) => this.#handler ?? own);
    return { ...result, stdout };
  }

  /** Runs `drbdadm COMMAND r0` for each command, and throws if one fails. */
  drbdadm(name: string, ...commands: readonly string[]): void {
    for (const command of commands) {
      const result = this.run(name, ['drbdadm', command, 'r0']);
      assert.equal(result?.code, 0, `${name}: drbdadm ${command}: ${result?.stderr ?? ''}`);
    }
  }

  /** Brings both nodes up, and promotes haone. */
  start(): this {
    this.drbdadm('hatwo', 'up');
    this.drbdadm('haone', 'up', 'primary');
    return this;
  }

  /** Writes to a block that neither node has used, and throws unless the write is acknowledged. */
  write(name: string, text: string): void {
    const offset = this.#blocksUsed++ * BLOCK_BYTES;
    const data = Buffer.from(text);
    const id = this.#pair.device(this.#node(name), { kind: 'write', offset, data });
    this.#settle();
    assert.equal(this.#pair.results.get(id), 'done', `${name} writes ${text}`);
  }

  /** Returns the texts on a node's disk, in the order in which they were written. */
  writes(name: string): readonly string[] {
    return Buffer.from(this.#node(name).image).toString().split('\0').filter(Boolean);
  }

  holdOpen(name: string): void {
    this.#pair.device(this.#node(name), { kind: 'open', holder: 'test' });
  }

  setDisk(name: string, condition: DiskCondition): void {
    this.#pair.setDisk(this.#node(name), condition);
    this.#settle();
  }

  cutLink(): void {
    this.#pair.isLinkCut = true;
    this.#settle();
  }

  restoreLink(): void {
    this.#pair.isLinkCut = false;
    this.#settle();
  }

  /** The nodes lose power at the same time, and boot again with the resource down. */
  cutPower(...names: readonly string[]): void {
    for (const name of names) {
      this.#pair.powerOff(this.#node(name));
      this.#pair.powerOn(this.#node(name));
    }
    this.#settle();
  }

  #node(name: string): VirtualNode {
    const node = this.#pair.nodes.find((each) => each.name === name);
    assert(node !== undefined, `there is no node ${name}`);
    return node;
  }

  #settle(): void {
    this.#pair.advance(SETTLE_MS);
    for (const node of this.#pair.nodes) this.#pair.exitHandlers(node, this.handlerExit);
  }
}

function printed(stdout: string): CommandResult {
  return { code: 0, stdout, stderr: '' };
}
