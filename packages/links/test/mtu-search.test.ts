/** Tests path MTU discovery: a datagram size is found, used, and reduced when it no longer gets through. */
import * as fc from 'fast-check';
import t from 'tap';
import { nodeId } from '@holdfast/base';
import { linksStatus } from '@holdfast/links';
import {
  decodeDatagram,
  encodeFrameBundle,
  encodeFragment,
  encodeHeartbeat,
} from '#src/datagram-codec.js';
import { Net } from './support/net.js';

function size(net: Net): number {
  return linksStatus(net.node(1).state).paths[0]?.datagramBytes ?? 0;
}

void t.test('the largest datagram that passes is found, and never exceeded', (t) => {
  for (const [passes, found] of [
    [600, 508],
    [1300, 1232],
    [1472, 1472],
    [5000, 4096],
    [65_507, 60_000],
  ] as const) {
    const net = new Net();
    net.passes = (_from, _to, _link, bytes) => bytes <= passes;
    net.run(3000);
    t.equal(size(net), found, `${passes} bytes pass`);
    let largest = 0;
    net.passes = (_from, _to, _link, bytes) => {
      largest = Math.max(largest, bytes);
      return bytes <= passes;
    };
    net.send(1, 'all', ...Array.from({ length: 50 }, (_, index) => `${index}`.padEnd(1300, '.')));
    net.send(1, 'all', 'last'.padEnd(30_000, '!'));
    t.ok(largest <= found);
    net.run(10);
    t.equal(net.node(2).frames.length, 51, 'every frame arrives intact');
    t.equal(net.node(2).frames[50], 'last'.padEnd(30_000, '!'));
  }
  t.end();
});

void t.test('frames sent together share a datagram if they fit', (t) => {
  const net = new Net();
  net.run(3000);
  const before = linksStatus(net.node(1).state).counters.datagramsSent;
  net.send(1, 'all', ...Array.from({ length: 40 }, () => 'x'.repeat(1300)));
  t.equal(linksStatus(net.node(1).state).counters.datagramsSent - before, 1);
  t.end();
});

void t.test(
  'a size that stops working is dropped within seconds of use, and later rediscovered',
  (t) => {
    const net = new Net();
    net.run(3000);
    t.equal(size(net), 60_000);
    net.passes = (_from, _to, _link, bytes) => bytes <= 1472;
    for (let count = 0; count < 60; count += 1) {
      net.send(1, 'all', 'x'.repeat(55_000));
      net.run(100);
    }
    t.equal(size(net), 1472);
    t.equal(linksStatus(net.node(1).state).paths[0]?.downs, 0, 'the link itself never went down');
    net.passes = () => true;
    net.run(61_000);
    t.equal(size(net), 60_000);
    t.end();
  },
);

/** Drops all datagrams larger than `bytes` from now on. If `isOneWay` is set, drops only those from node 1. */
function narrow(net: Net, bytes: number, isOneWay = false): void {
  net.passes = (from, _to, _link, size) => size <= bytes || (isOneWay && from !== nodeId(1));
}

/** Sends a message of the given size every 100 ms, and returns the milliseconds until one arrives. */
function untilHeard(net: Net, bytes: number): number {
  const start = net.now;
  const heard = net.node(2).frames.length;
  while (net.node(2).frames.length === heard && net.now - start < 60_000) {
    net.send(1, 'all', 'm'.repeat(bytes));
    net.run(100);
  }
  return net.now - start;
}

void t.test('a path that starts dropping 1500-byte packets recovers quickly', (t) => {
  for (const isOneWay of [false, true]) {
    for (const bytes of [1420, 8000, 55_000]) {
      const net = new Net();
      net.run(3000);
      narrow(net, 1372, isOneWay);
      const took = untilHeard(net, bytes);
      t.ok(took <= 2000, `${bytes} bytes arrive after ${took} ms`);
      net.run(7000);
      const [path] = linksStatus(net.node(1).state).paths;
      t.match(path, { datagramBytes: 1232, isNarrow: true, downs: 0 });
      t.match(
        net.node(1).notes,
        [/link 0 to node 2 is dropping packets .*smaller MTU/],
        'logged once',
      );
      net.passes = () => true;
      net.run(40_000);
      t.match(linksStatus(net.node(1).state).paths[0], {
        datagramBytes: 60_000,
        isNarrow: false,
      });
      t.match(net.node(1).notes[1], /is carrying full-size packets again/);
    }
  }
  t.end();
});

void t.test('a reduced MTU on an idle path is detected before it affects traffic', (t) => {
  const net = new Net();
  net.run(3000);
  narrow(net, 1372);
  net.run(35_000);
  t.equal(untilHeard(net, 8000), 100, 'the first message arrives');
  t.end();
});

void t.test(
  'a configured size is an upper limit, and is reduced if the path cannot carry it',
  (t) => {
    const net = new Net({ config: { datagramBytes: 1472 } });
    net.run(3000);
    narrow(net, 1372);
    t.ok(untilHeard(net, 8000) <= 2000);
    net.passes = () => true;
    net.run(40_000);
    t.equal(size(net), 1472, 'the configured size is used again once it works');
    t.end();
  },
);

void t.test('late responses from a busy host do not reduce the size', (t) => {
  const net = new Net();
  net.run(3000);
  net.delayMs = () => 300;
  for (let count = 0; count < 100; count += 1) {
    net.send(1, 'all', 'm'.repeat(8000));
    net.run(100);
  }
  t.ok(size(net) >= 8192, `${size(net)} bytes`);
  t.strictSame(net.node(1).notes, []);
  t.end();
});

void t.test(
  'a lossy path quickly falls back to single packets, and grows when the loss ends',
  (t) => {
    const net = new Net({ seed: 3 });
    net.run(3000);
    t.equal(size(net), 60_000);
    net.lossPercent = 20;
    net.run(2000);
    t.equal(size(net), 1472);
    net.run(60_000);
    t.equal(size(net), 1472, 'the size stays reduced');
    net.lossPercent = 0;
    net.run(61_000);
    t.equal(size(net), 60_000);
    t.end();
  },
);

void t.test('a frame of 40 fragments arrives at most once, and usually despite 20% loss', (t) => {
  const net = new Net({ seed: 5 });
  net.run(3000);
  net.lossPercent = 20;
  net.run(6000);
  const sent = Array.from({ length: 50 }, (_, index) => `${index}`.padEnd(55_000, '.'));
  for (const frame of sent) {
    net.send(1, 'all', frame);
    net.run(20);
  }
  const { frames } = net.node(2);
  t.ok(frames.length >= 40, `${frames.length} of 50 arrived on the first attempt`);
  t.equal(new Set(frames).size, frames.length, 'no frame arrives twice');
  t.end();
});

void t.test('a configured size is used without discovery', (t) => {
  const net = new Net({ config: { datagramBytes: 1000 } });
  net.run(1000);
  const before = net.sentBytes;
  net.run(10_000);
  t.equal(size(net), 1000);
  t.ok(net.sentBytes - before < 20_000, 'no padded pings');
  t.end();
});

void t.test('an idle link causes little traffic', (t) => {
  const net = new Net();
  net.run(100_000);
  const before = net.sentBytes;
  net.run(100_000);
  t.ok(net.sentBytes - before < 200_000, `${net.sentBytes - before} bytes in 100 s, both nodes`);
  t.end();
});

void t.test('decoding arbitrary bytes does not throw', async (t) => {
  const bytes = fc.uint8Array({ maxLength: 200 });
  await fc.assert(
    fc.property(fc.nat(5), bytes, (kind, rest) => {
      decodeDatagram(new Uint8Array([kind, ...rest]));
    }),
    { numRuns: 20_000 },
  );
  await fc.assert(
    fc.property(fc.array(bytes, { maxLength: 20 }), (frames) => {
      const inside = decodeDatagram(encodeFrameBundle(frames));
      return inside?.kind === 'bundle' && String(inside.frames) === String(frames);
    }),
  );
  const fragment = { frame: 7, index: 1, count: 3, bytes: new Uint8Array([1, 2]) };
  t.match(decodeDatagram(encodeFragment(fragment)), { kind: 'fragment', ...fragment });
  const ping = {
    kind: 'ping',
    link: 3,
    salt: 2 ** 47,
    sentAt: 12.5,
    isHeard: true,
    size: 99,
    keyAnnouncement: new Uint8Array([9]),
  } as const;
  t.match(decodeDatagram(encodeHeartbeat(ping, 59)), ping);
  t.equal(encodeHeartbeat(ping, 59).length, 59);
});

void t.test('fragments of incomplete frames use bounded memory', (t) => {
  const net = new Net({ config: { datagramBytes: 1000 } });
  net.run(1000);
  let count = 0;
  net.passes = (_from, _to, _link, bytes) => bytes < 500 || (count += 1) % 3 !== 0;
  for (let sent = 0; sent < 200; sent += 1) {
    net.send(1, 'all', 'y'.repeat(3000));
    net.run(1);
  }
  t.ok((net.node(2).state.peers.get(nodeId(1))?.pieces.size ?? 99) <= 8);
  t.end();
});
