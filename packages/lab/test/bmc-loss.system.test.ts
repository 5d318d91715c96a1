/**
 * Tests sessions over a network that drops, duplicates, delays, reorders and corrupts datagrams. A session may be
 * slow, but must never report a wrong state.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { type Prng, prng } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  chassisPowerCommand,
  readChassisStatus,
  readIpmiLogin,
  CHASSIS_STATUS_COMMAND,
  withIpmiSession,
} from '@holdfast/ipmi';
import t from 'tap';
import { type BmcBench, bmcBench, PORT } from './bmc-bench.ts';

type Weather = {
  /** This and the following fields are percentages of all datagrams. */
  readonly lost: number;
  readonly doubled: number;
  readonly late: number;
  readonly spoilt: number;
};

const LATE_MS_MAX = 150;

type Network = { readonly port: number; readonly close: () => void };

/** Starts an unreliable relay between one console and the BMC. */
async function network(made: BmcBench, weather: Weather, dice: Prng): Promise<Network> {
  const front = createSocket('udp4');
  const back = createSocket('udp4');
  front.bind(0, '127.0.0.1');
  back.bind(0, '127.0.0.1');
  await Promise.all([once(front, 'listening'), once(back, 'listening')]);
  let console = { port: 0, address: '' };
  let isClosed = false;
  const carry = (socket: Socket, bytes: Buffer, to: { port: number; address: string }): void => {
    const happens = (percent: number): boolean => dice.below(100) < percent;
    if (happens(weather.lost)) return;
    const copies = happens(weather.doubled) ? 2 : 1;
    for (let copy = 0; copy < copies; copy += 1) {
      const carried = Buffer.from(bytes);
      if (happens(weather.spoilt)) {
        const at = dice.below(carried.length);
        carried[at] = (carried[at] ?? 0) ^ (1 << dice.below(8));
      }
      const lateMs = happens(weather.late) ? dice.below(LATE_MS_MAX) : 0;
      setTimeout(() => {
        if (!isClosed) socket.send(carried, to.port, to.address);
      }, lateMs);
    }
  };
  front.on('message', (bytes, peer) => {
    console = { port: peer.port, address: peer.address };
    carry(back, bytes, { port: PORT, address: made.address });
  });
  back.on('message', (bytes) => {
    carry(front, bytes, console);
  });
  return {
    port: front.address().port,
    close: () => {
      isClosed = true;
      front.close();
      back.close();
    },
  };
}

/**
 * Sends a power command and polls until the state is reached. Returns the last reported state, or the kind of error.
 */
async function switchTo(port: number, wanted: 'on' | 'off', suite: number): Promise<string> {
  const login = readIpmiLogin({
    username: 'admin',
    password: 'secret',
    suites: [suite],
    privilege: 'administrator',
    repeatMs: 60,
    loginMs: 20_000,
    commandMs: 20_000,
  });
  if (!login.ok) return login.fault.kind;
  const answer = await withIpmiSession(
    { host: '127.0.0.1', port },
    login.value,
    async (session) => {
      const told = await session.ask(chassisPowerCommand(wanted), true);
      if (!told.ok) return told;
      for (let asked = 0; ; asked += 1) {
        const answer = await session.ask(CHASSIS_STATUS_COMMAND, true);
        if (!answer.ok) return answer;
        const power = readChassisStatus(answer.value)?.power ?? 'too short';
        if (power === wanted || asked === 50) return { ok: true, value: power };
      }
    },
  );
  return answer.ok ? answer.value : answer.fault.kind;
}

const ROUNDS = 8;

for (const suite of [3, 17]) {
  void t.test(
    `lost, duplicate and late datagrams only cause delays, with suite ${suite}`,
    async (t) => {
      const made = await bmcBench({ sessions: 64 });
      t.teardown(made.close);
      await eventuallyValue(
        'it runs',
        () => made.power(),
        (seen) => seen === 'on',
      );
      const dice = prng(suite);
      const weather = { lost: 25, doubled: 20, late: 30, spoilt: 0 };
      for (let round = 0; round < ROUNDS; round += 1) {
        const wanted = round % 2 === 0 ? 'off' : 'on';
        const between = await network(made, weather, dice);
        t.equal(await switchTo(between.port, wanted, suite), wanted, `round ${round}`);
        t.equal(made.power(), wanted, 'the reported state is correct');
        between.close();
      }
    },
  );

  void t.test(
    `corrupted datagrams may end a session but never falsify the state, with suite ${suite}`,
    async (t) => {
      const made = await bmcBench({ sessions: 64 });
      t.teardown(made.close);
      await eventuallyValue(
        'it runs',
        () => made.power(),
        (seen) => seen === 'on',
      );
      const dice = prng(100 + suite);
      const outcomes = new Set<string>();
      for (let round = 0; round < 2 * ROUNDS; round += 1) {
        const wanted = round % 2 === 0 ? 'off' : 'on';
        const between = await network(made, { lost: 5, doubled: 5, late: 5, spoilt: 25 }, dice);
        const said = await switchTo(between.port, wanted, suite);
        if (said === 'on' || said === 'off')
          t.equal(made.power(), said, `round ${round}: the reported state is correct`);
        outcomes.add(said);
        between.close();
      }
      t.ok(outcomes.has('off'), [...outcomes].join(' '));
    },
  );
}
