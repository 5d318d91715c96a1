/** Runs the heartbeat's loop in virtual time. */
import { fail, ok } from '@holdfast/base';
import { type FindingCode, newFinding } from '@holdfast/findings';
import t from 'tap';
import { repeatHeartbeat } from '#src/heartbeat/sender.js';

/** Returns the heartbeats that arrive in 200 s, at an interval of a minute. The one at `lostAt` is not delivered. */
async function beats(
  code: FindingCode,
  isActive: (seconds: number) => boolean,
  lostAt?: number,
): Promise<string> {
  let seconds = 0;
  const received: string[] = [];
  await repeatHeartbeat(60_000, {
    now: () => seconds * 1000,
    sleep: (ms) => Promise.resolve((seconds += ms / 1000) < 200),
    findings: () => Promise.resolve(isActive(seconds) ? [newFinding(code, '')] : []),
    send: (alarm = []) => {
      if (seconds === lostAt) return Promise.resolve(fail('lost'));
      received.push(`${seconds} ${alarm.length === 0 ? 'ok' : 'fail'}`);
      return Promise.resolve(ok(''));
    },
    log: () => undefined,
  });
  return received.join(', ');
}

void t.test('an outage and its end are sent without waiting for the interval', async (t) => {
  const outage = (s: number): boolean => s > 0 && s < 100;
  t.equal(await beats('resource-down', outage), '0 ok, 20 fail, 80 fail, 115 ok, 175 ok');
  t.match(await beats('resource-down', outage, 20), /^0 ok, 25 fail/, 'a lost change is repeated');
  t.match(await beats('daemon-unreachable', outage), /^0 ok, 45 fail/);
  t.match(await beats('resource-down', () => true), /^15 fail/, 'an outage from before the start');
  t.match(await beats('daemon-unreachable', () => true), /^40 fail/, 'no daemon after a boot');
  t.equal(
    await beats('resource-down', (s) => s % 10 === 5),
    '0 ok, 35 fail, 95 fail, 155 fail',
    'a crash loop',
  );
});

void t.test('a move, a slow daemon and a busy forecast raise no alarm', async (t) => {
  const quiet = '0 ok, 60 ok, 120 ok, 180 ok';
  t.equal(await beats('resource-down', (s) => s > 52 && s < 66), quiet);
  t.equal(await beats('daemon-unreachable', (s) => s > 30 && s % 60 < 30), quiet);
  t.equal(await beats('forecast-pending', () => true), quiet);
  t.equal(await beats('replication-lag', () => true), quiet);
});
