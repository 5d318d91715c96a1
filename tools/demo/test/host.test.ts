import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import t from 'tap';
import { type Agent, hostAgentContext, OCF, type Performed } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { demoInstanceOverlaps, demoInstancesInJournal } from '@holdfast/demo';
import { openAddressRelay } from '#src/address-relay.js';
import { createLabAgents } from '#src/host/agents.js';
import { pageCacheDirectory } from '#src/host/lab-host.js';
import { encodeRecord, findFileChange, type JournalEnd, replayJournal } from '#src/host/labfs.js';
import { createFlusher } from '#src/host/mounts.js';
import { followJournal } from '#src/journal.js';
import { temporaryDirectory } from './support.ts';

const prefix = `127.${randomInt(16, 250)}.${randomInt(1, 250)}`;

/** Stores successive versions of one file, and returns the end of the journal after each version. */
function store(image: Buffer, versions: readonly string[]): JournalEnd[] {
  return versions.map((version) => {
    const { files, end } = replayJournal(image);
    const change = findFileChange('f', files.get('f'), Buffer.from(version));
    if (change === undefined) return end;
    const record = encodeRecord(end, change);
    record.bytes.copy(image, end.offset);
    return record.end;
  });
}

const contentsOf = (image: Buffer): string | undefined =>
  replayJournal(image).files.get('f')?.toString();

/** Returns a lab machine whose volume is a buffer. */
function machineIn(directory: string, name: string, hostNumber: number) {
  const root = join(directory, name);
  const volume = { image: Buffer.alloc(4096), isPrimary: true, holders: new Set<string>() };
  const device = {
    sizeBytes: volume.image.length,
    read: (offset: number, length: number) =>
      Buffer.from(volume.image.subarray(offset, offset + length)),
    write: (offset: number, data: Uint8Array) => {
      volume.image.set(data, offset);
    },
    hold: (holder: string) => {
      if (!volume.isPrimary) throw new Error('Read-only file system');
      volume.holders.add(holder);
    },
    release: (holder: string) => volume.holders.delete(holder),
    disconnect: () => undefined,
  };
  const host = {
    name,
    root,
    address: `${prefix}.${hostNumber}`,
    serviceJournal: join(directory, 'journal'),
    addressJournal: join(directory, 'addresses'),
  };
  const agents = createLabAgents({ host, connectDevice: () => device });
  const context = {
    ...hostAgentContext(processHost, {
      env: {},
      stateFolder: join(root, 'run/agents'),
      log: () => undefined,
    }),
    // No cluster is running, so `corosync-cmapctl` prints nothing.
    run: () => Promise.resolve({ code: 1, stdout: '', stderr: '', failure: undefined }),
  };
  const runner =
    (agent: Agent, parameters: Record<string, string>) =>
    (task: string): Promise<Performed> =>
      agent.perform({ resource: agent.name, task, parameters }, context);
  return {
    root,
    host,
    volume,
    device,
    filesystem: runner(agents.filesystem, { device: '/dev/drbd0', directory: '/srv/shop' }),
    address: runner(agents.address, { ip: `${prefix}.100` }),
  };
}

void t.test('the filesystem stores appended, truncated and rewritten files', (t) => {
  const image = Buffer.alloc(512);
  t.equal(replayJournal(image).files.size, 0, 'a zero-filled disk is empty');
  for (const version of ['', 'one\n', 'one\ntwo\n', 'one\nt', 'other\n', 'other\n', '']) {
    store(image, [version]);
    t.equal(contentsOf(image), version);
  }
  t.end();
});

void t.test('a write that is torn at any byte leaves the previous contents', (t) => {
  const image = Buffer.alloc(128);
  const [first, second] = store(image, ['one\n', 'one\ntwo\n']);
  const results = new Set<string | undefined>();
  for (let length = first?.offset ?? 0; length < (second?.offset ?? 0); length += 1) {
    results.add(contentsOf(Buffer.from(image).fill(0, length)));
    results.add(contentsOf(image.subarray(0, length)));
  }
  t.strictSame([...results], ['one\n']);
  t.end();
});

void t.test('records after a damaged record do not return when it is overwritten', (t) => {
  const image = Buffer.alloc(128);
  const [first] = store(image, ['a', 'ab', 'abc']);
  image.fill(0, first?.offset, (first?.offset ?? 0) + 4);
  store(image, ['aX']);
  t.equal(contentsOf(image), 'aX');
  t.end();
});

void t.test('ocf:lab:filesystem loses unflushed data only at a power cut', async (t) => {
  const { root, volume, device, filesystem } = machineIn(temporaryDirectory(t), 'haone', 1);
  const file = join(pageCacheDirectory(root), 'f');
  t.match(await filesystem('monitor'), { code: OCF.notRunning });
  volume.isPrimary = false;
  t.match(await filesystem('start'), { code: OCF.error, reason: /cannot be mounted.*Read-only/ });
  volume.isPrimary = true;
  t.match(await filesystem('start'), { code: OCF.ok });
  t.equal(volume.holders.size, 1, 'the mount prevents a demotion');
  appendFileSync(file, 'flushed ');
  createFlusher(root, device)('f');
  appendFileSync(file, 'lost ');

  rmSync(join(root, 'run'), { recursive: true });
  t.match(await filesystem('monitor'), { code: OCF.notRunning }, 'after a power cut');
  await filesystem('start');
  t.equal(readFileSync(file, 'utf8'), 'flushed ');
  appendFileSync(file, 'unmounted');
  t.match(await filesystem('monitor'), { code: OCF.ok });
  t.match(await filesystem('stop'), { code: OCF.ok });
  t.equal(contentsOf(volume.image), 'flushed unmounted', 'an unmount flushes the page cache');
  t.equal(volume.holders.size, 0);
  t.equal(existsSync(file), false);
  t.match(await filesystem('stop'), { code: OCF.ok }, 'a second stop succeeds');
});

void t.test(
  'the address leads to the machine that has it, and a second claim is found',
  async (t) => {
    const directory = temporaryDirectory(t);
    const [one, two] = [machineIn(directory, 'haone', 1), machineIn(directory, 'hatwo', 2)];
    const journal = one.host.addressJournal;
    const machines = { haone: one.host.address, hatwo: two.host.address };
    const servers = [
      await openAddressRelay({ ip: `${prefix}.100`, port: 8080, journal, machines }),
    ];
    for (const [name, address] of Object.entries(machines)) {
      const server = createServer((socket) => socket.end(name)).listen(8080, address);
      await once(server, 'listening');
      servers.push(server);
    }
    t.teardown(() => {
      for (const server of servers) server.close();
    });
    const respondent = (): Promise<string> => text(createConnection(8080, `${prefix}.100`));
    const readJournal = followJournal(journal);
    const overlaps = (): number =>
      demoInstanceOverlaps(demoInstancesInJournal(readJournal(), [])).length;

    t.equal(await respondent(), '');
    t.match(await one.address('start'), { code: OCF.ok });
    t.match(await one.address('start'), { code: OCF.ok });
    t.match(await one.address('monitor'), { code: OCF.ok });
    t.match(await two.address('monitor'), { code: OCF.notRunning });
    t.equal(await respondent(), 'haone');
    t.match(await one.address('stop'), { code: OCF.ok });
    t.equal(await respondent(), '');
    await two.address('start');
    t.equal(await respondent(), 'hatwo');
    t.equal(overlaps(), 0);
    await one.address('start');
    t.equal(overlaps(), 1);
  },
);
