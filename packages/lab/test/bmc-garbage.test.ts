/** Tests that invalid input neither crashes the simulated BMC nor switches the power. */
import { instant } from '@holdfast/base';
import {
  makeIpmiSession,
  chassisPowerCommand,
  readIpmiLogin,
  IPMI_CIPHER_SUITES,
  stepIpmiSession,
} from '@holdfast/ipmi';
import * as fc from 'fast-check';
import t from 'tap';
import { simulateBmcAnswer, makeSimulatedBmc } from '#src/bmc/bmc.js';
import { simulatedBmcConfig } from '#src/bmc/config.js';
import type { SimulatedBmcWorld } from '#src/bmc/state.js';

const USERS = [{ name: 'admin', password: 'secret', privilege: 'administrator' }];
const NOW = instant(0);

/** Returns a BMC without a socket. `orders` lists the power commands that it executed. */
function bmc() {
  const suites = IPMI_CIPHER_SUITES.map(({ id }) => id);
  const place = { name: 'bmc', address: '', port: 0 };
  const config = simulatedBmcConfig(place, { users: USERS, suites, sessions: 64, idleMs: 60_000 });
  const made = makeSimulatedBmc(config, new Uint8Array(16));
  const orders: string[] = [];
  const world: SimulatedBmcWorld = {
    now: 0,
    from: 'here',
    random: (bytes) => new Uint8Array(bytes).fill(5),
    power: () => 'on',
    order: (command) => orders.push(command) > 0,
    tell: () => undefined,
    isBusy: false,
    isNodeBusy: () => false,
  };
  return {
    made,
    orders,
    hear: (datagram: Uint8Array) => simulateBmcAnswer(made, datagram, world)?.bytes,
  };
}

/**
 * Runs a session that powers the machine off with the given cipher suite, and returns the datagrams that the console
 * sent.
 */
function conversation(suite: number, hear: (datagram: Uint8Array) => Uint8Array | undefined) {
  const login = readIpmiLogin({
    username: 'admin',
    password: 'secret',
    suites: [suite],
    privilege: 'administrator',
    repeatMs: 100,
    loginMs: 1000,
    commandMs: 1000,
  });
  if (!login.ok) throw new Error(login.fault.kind);
  const session = makeIpmiSession(login.value, new Uint8Array(32).fill(suite));
  const ask = { number: 1, command: chassisPowerCommand('off'), isRepeatable: true };
  const effects = [
    ...stepIpmiSession(session, { kind: 'open' }, NOW),
    ...stepIpmiSession(session, { kind: 'ask', ask }, NOW),
  ];
  const sent: Uint8Array[] = [];
  for (let effect = effects.shift(); effect !== undefined; effect = effects.shift()) {
    if (effect.kind !== 'send') continue;
    sent.push(effect.bytes);
    const bytes = hear(effect.bytes);
    if (bytes !== undefined)
      effects.push(...stepIpmiSession(session, { kind: 'datagram', bytes }, NOW));
  }
  return sent;
}

void t.test('the unmodified session powers a machine off', (t) => {
  for (const { id } of IPMI_CIPHER_SUITES) {
    const { hear, orders } = bmc();
    t.equal(conversation(id, hear).length, 5, `suite ${id}`);
    t.same(orders, ['off']);
  }
  t.end();
});

void t.test('a replayed session switches nothing', (t) => {
  for (const { id } of IPMI_CIPHER_SUITES) {
    const { hear, orders } = bmc();
    const sent = conversation(id, hear);
    for (const datagram of [...sent, ...sent]) hear(datagram);
    t.same(orders, ['off'], `suite ${id}`);
  }
  t.end();
});

void t.test('a command with one flipped bit is ignored', (t) => {
  for (const id of [2, 3, 7, 8, 16, 17]) {
    const { hear, orders } = bmc();
    const sent: Uint8Array[] = [];
    conversation(id, (datagram) => {
      sent.push(datagram);
      return sent.length === 5 ? undefined : hear(datagram);
    });
    const order = sent.at(-1) ?? new Uint8Array();
    for (let bit = 32; bit < order.length * 8; bit += 1) {
      const changed = order.slice();
      changed[bit >> 3] = (changed[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      hear(changed);
    }
    t.same(orders, [], `suite ${id}: ${order.length} bytes`);
    hear(order);
    t.same(orders, ['off'], 'the unmodified command is still accepted');
  }
  t.end();
});

void t.test('the BMC survives all kinds of garbage', async (t) => {
  const { hear, orders } = bmc();
  const plus = fc
    .tuple(fc.nat(0xff), fc.nat(0x1f), fc.uint8Array({ maxLength: 90 }))
    .map(([marks, type, payload]) =>
      Uint8Array.of(
        6,
        0,
        0xff,
        7,
        6,
        type | (marks & 0xc0),
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        payload.length,
        0,
        ...payload,
      ),
    );
  const plain = fc
    .uint8Array({ maxLength: 60 })
    .map((payload) =>
      Uint8Array.of(6, 0, 0xff, 7, 0, ...new Uint8Array(8), payload.length, ...payload),
    );
  await fc.assert(
    fc.property(fc.oneof(plus, plain, fc.uint8Array({ maxLength: 100 })), (datagram) => {
      hear(datagram);
    }),
    { numRuns: 3000 },
  );
  t.same(orders, []);
  t.equal(conversation(17, hear).length, 5, 'the BMC still works');
  t.same(orders, ['off']);
});
