/** Models the background job with which the volume agent saves the losing copy of a split brain. */
import { drawFrom, type Host } from '@holdfast/world';
import { drawCallFailure } from '../agents/call-faults.ts';

type Replica = {
  readonly host: Host;
  readonly files: Map<string, string>;
  readonly image: Uint8Array;
};

export class Saves {
  readonly #replica: Replica;
  readonly #images = new Map<string, Uint8Array>();
  /** The boot in which each running job has started. */
  readonly #jobs = new Map<number, string>();
  #lastPid = 100;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Returns the PID of the job. */
  launch(words: readonly string[]): number {
    const { host, files, image } = this.#replica;
    const [directory = '', script = ''] = words.slice(-2);
    const path = /(\S+\.img) \d+$/.exec(script)?.[1] ?? '';
    const pid = (this.#lastPid += 1);
    this.#jobs.set(pid, host.bootId());
    files.set(`${directory}/save.log`, '');
    host.later(drawFrom(host.random, [100, 2000], [2000, 20_000]), () => {
      if (this.#jobs.delete(pid) && drawCallFailure(host, 'files') === undefined)
        this.#images.set(path, image.slice());
    });
    return pid;
  }

  isRunning(pid: number): boolean {
    return this.#jobs.get(pid) === this.#replica.host.bootId();
  }

  kill(pid: number): boolean {
    return this.#jobs.delete(Math.abs(pid));
  }

  /** Returns true if an image has the present contents of the disk. */
  isCurrent(): boolean {
    const { image } = this.#replica;
    return [...this.#images.values()].some((each) => Buffer.compare(each, image) === 0);
  }

  /** Returns the output of a command that prepares or examines a save, or undefined if it fails. */
  query([program, ...words]: readonly string[]): string | undefined {
    const [first = ''] = words;
    if (program === 'sync') return this.#images.has(first) ? '' : undefined;
    if (program === 'ls')
      return first.endsWith('.saved') ? [...this.#images.keys()].join('\n') : undefined;
    if (program === 'cat' && /^\/sys\/block\/drbd\d+\/size$/.test(first)) return '16';
    if (!words.some((word) => word.includes('df -B1'))) return undefined;
    const isFull = drawCallFailure(this.#replica.host, 'files') !== undefined;
    return `${isFull ? 0 : 2 ** 40} ${2 ** 40}`;
  }
}
