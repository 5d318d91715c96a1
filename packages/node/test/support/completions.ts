/** Completes the writes and operations of a test cluster, at once or when the test releases them. */
import type { NodeEffect, NodeInput } from '@holdfast/node';
import { endRun } from './agents.ts';
import { type HostDiskEffect, writeHostDisk } from './host-disk.ts';
import type { Cluster, Host } from './hosts.ts';

type Feed = (c: Cluster, host: Host, input: NodeInput) => void;

export function onDisk(c: Cluster, host: Host, effect: HostDiskEffect, feed: Feed): void {
  const { life } = host;
  const write = (): void => {
    if (!host.isUp || host.life !== life) return;
    const failure = writeHostDisk(host.disk, effect);
    feed(c, host, { kind: 'disk', token: effect.token, failure });
  };
  if (c.slowDisks.has(host)) c.writes.push(write);
  else write();
}

export function onRun(
  c: Cluster,
  host: Host,
  { call, op }: NodeEffect & { readonly kind: 'run' },
  feed: Feed,
): void {
  const { resource, task } = op;
  const what = `${resource} ${task}`;
  if (c.slow.has(what)) {
    c.log.push(`${what} begins on ${host.name}`);
    const [{ life }, since] = [host, c.time];
    const end = (): void => {
      if (host.isUp && host.life === life) feed(c, host, endRun(c, host, { call, op }, since));
    };
    c.running.push({ host, what, end });
    return;
  }
  feed(c, host, endRun(c, host, { call, op }, c.time));
}
