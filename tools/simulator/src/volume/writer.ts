/** Simulates the application on a volume. It writes numbered records, one at a time, while its resource is active. */
import { BLOCK_BYTES } from '@holdfast/simulated-drbd';
import { drawFrom, type World } from '@holdfast/world';
import { DISK_BYTES, type Replica } from './replica.ts';

const RECORD_BYTES = 2;
const RECORDS_MAX = DISK_BYTES / RECORD_BYTES - 1;
const BLOCKS = DISK_BYTES / BLOCK_BYTES;

export type Acknowledgment = {
  readonly record: number;
  readonly node: string;
  readonly at: number;
};

/** Consecutive records are in different blocks, and no record is ever overwritten. */
function offsetOf(record: number): number {
  return (record % BLOCKS) * BLOCK_BYTES + Math.floor(record / BLOCKS) * RECORD_BYTES;
}

export class Writer {
  readonly #world: World;
  readonly #acknowledged: Acknowledgment[] = [];
  #records = 0;
  /** Called when a write has been acknowledged. */
  onWrite: ((replica: Replica) => void) | undefined;

  /** `resource` is the primitive that holds the device open. */
  constructor(world: World, replicas: readonly Replica[], resource: string) {
    this.#world = world;
    for (const replica of replicas) {
      const isOwn = (event: { node: string; resource: string }): boolean =>
        event.node === replica.host.name && event.resource === resource;
      world.on('service-started', (event) => {
        if (isOwn(event)) this.#start(replica, resource);
      });
      world.on('service-stopped', (event) => {
        if (isOwn(event)) replica.request({ kind: 'close', holder: resource });
      });
    }
  }

  count(): number {
    return this.#acknowledged.length;
  }

  /** Returns the acknowledged writes that the replica's disk lacks. */
  missingOn({ image }: Replica): readonly Acknowledgment[] {
    const disk = new DataView(image.buffer);
    return this.#acknowledged.filter(({ record }) => disk.getUint16(offsetOf(record)) !== record);
  }

  #start(replica: Replica, resource: string): void {
    const { host } = replica;
    const service = host.services.get(resource);
    const random = this.#world.random(`writer ${host.name} ${this.#records}`);
    // With disk faults, the service fails after an I/O error, as a file system does, and writes only while healthy.
    const isStrict = replica.design.diskFaultVersion !== undefined;
    const writeLater = (isSuccess: boolean): void => {
      if (isStrict && !isSuccess && service !== undefined) service.isHealthy = false;
      host.later(drawFrom(random, [20, 300], [300, 1200]), () => {
        if (host.services.get(resource) !== service || this.#records >= RECORDS_MAX) return;
        if (isStrict && service?.isHealthy !== true) writeLater(true);
        else this.#write(replica, writeLater);
      });
    };
    replica.request({ kind: 'open', holder: resource }, writeLater);
  }

  #write(replica: Replica, done: (isSuccess: boolean) => void): void {
    this.#records += 1;
    const record = this.#records;
    const data = Uint8Array.of(record >> 8, record & 0xff);
    replica.request({ kind: 'write', offset: offsetOf(record), data }, (isSuccess) => {
      if (isSuccess)
        this.#acknowledged.push({ record, node: replica.host.name, at: this.#world.now() });
      if (isSuccess) this.onWrite?.(replica);
      done(isSuccess);
    });
  }
}
