import t from 'tap';
import {
  formatPostgresRole,
  parsePostgresRole,
  publishPostgresLags,
} from '#src/election/cluster.js';
import type { PostgresRole } from '#src/election/election.js';
import { readPostgresAddresses } from '@holdfast/base';

void t.test('a published role survives a round trip through format and parse', (t) => {
  const roles: readonly (readonly [string, PostgresRole])[] = [
    ['primary 3', { kind: 'primary', timeline: 3 }],
    ['standby', { kind: 'standby', position: undefined }],
    ['standby 2 0/3000148', { kind: 'standby', position: { timeline: 2, location: 0x3000148n } }],
    ['empty', { kind: 'empty' }],
  ];
  for (const [text, role] of roles) {
    t.equal(formatPostgresRole(role), text);
    t.same(parsePostgresRole(text), role);
  }
  t.equal(parsePostgresRole('somebody else wrote this'), undefined);
  t.end();
});

void t.test('addresses may contain colons', (t) => {
  t.same(
    [...readPostgresAddresses('haone:192.0.2.1  hatwo:2001:db8::2')],
    [
      ['haone', '192.0.2.1'],
      ['hatwo', '2001:db8::2'],
    ],
  );
  t.same([...readPostgresAddresses('')], []);
  t.end();
});

void t.test('the replica lags are published, and an error does not fail the monitor', async (t) => {
  const calls: unknown[] = [];
  let isBroken = false;
  const update = (...args: readonly unknown[]): Promise<void> => {
    calls.push(args);
    return isBroken ? Promise.reject(new Error('no daemon')) : Promise.resolve();
  };
  const logged: unknown[] = [];
  const world = {
    resource: 'db',
    attributes: { set: update, remove: update },
    log: (...args: readonly unknown[]) => logged.push(args),
  } as unknown as Parameters<typeof publishPostgresLags>[0];
  const standbys = [
    { node: 'hatwo', lagBytes: 0 },
    { node: 'hathree', lagBytes: 4096 },
  ];
  await publishPostgresLags(world, standbys);
  await publishPostgresLags(world, []);
  t.same(calls, [
    ['replica-lag-db', 'hatwo=0 hathree=4096', { isPrivate: true }],
    ['replica-lag-db', { isPrivate: true }],
  ]);
  isBroken = true;
  for (const each of [standbys, []]) await publishPostgresLags(world, each);
  t.same(logged, Array(2).fill(['warning', 'no daemon']));
});
