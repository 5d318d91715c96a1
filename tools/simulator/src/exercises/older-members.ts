/** Exercises in which one member runs an older release. */
import { attributesHere, memberMessageObstacle } from '@holdfast/controller';
import { RING_PROTOCOL_VERSIONS } from '@holdfast/totem';
import { type Host, pick } from '@holdfast/world';
import { OPERATOR_USER as user } from '../run/operator.ts';
import type { Bench } from './bench.ts';
import { concurrentChanges } from './changes.ts';
import { A, NON_ASCII, prefer, property, put, service } from './elements.ts';
import {
  attributeOf,
  controllerOf,
  expectDcWait,
  expectEqual,
  isConfigured,
  submit,
} from './observations.ts';
import { expectVerdict, ticketChange } from './requests.ts';

/** The ring protocols of 0.1.0, 0.2.0 and 0.3.0. */
const [FIRST, SECOND, THIRD] = [2, 8, 9];

/** Restarts the daemon with another release, by default the current one. */
function install(bench: Bench, host: Host, newest: number = RING_PROTOCOL_VERSIONS.newest): void {
  bench.stop(host);
  host.log(`installs a release with ring protocol ${newest}`);
  const ring = { ...host.settings.ring, protocol: { ...RING_PROTOCOL_VERSIONS, newest } };
  host.settings = { ...host.settings, ring };
  bench.startAll();
}

/** Changes work as usual. A feature that the older member lacks is refused. */
export function olderRequests(bench: Bench): void {
  const { one, other, random } = bench;
  const protocol = pick(random, [FIRST, FIRST, SECOND, THIRD]);
  const since = (needed: number): string => (protocol >= needed ? 'accepted' : 'refused');
  install(bench, other, protocol);
  concurrentChanges(bench);
  expectVerdict(
    bench,
    since(SECOND),
    { kind: 'fail-resource', resource: A, node: (bench.owner(A) ?? one).name },
    {
      kind: 'write-secret',
      resource: A,
      parameter: 'password',
      value: 'secret',
      isForMembers: false,
    },
  );
  expectVerdict(bench, since(THIRD), ticketChange({ granted: 'false' }));
  const verdicts = submit(bench, [[one, property('dc-deadtime', '22s')]], {
    confirmWithinMs: 60_000,
  });
  expectEqual(bench, 'the verdict on commit confirmed', verdicts, [since(SECOND)]);
  expectVerdict(bench, 'accepted', { kind: 'confirm-changes', user });
  const obstacle = memberMessageObstacle(controllerOf(bench, one), other.name);
  expectEqual(bench, 'the support for messages', obstacle === undefined, protocol >= THIRD);
  const effects = bench.collect('effect');
  bench.request({ kind: 'see-lost-configurations' }, one);
  bench.settle();
  const writes = effects.filter(
    ({ effect }) => effect.kind === 'disk-store' && effect.isReplacedSeen === true,
  );
  expectEqual(
    bench,
    'the number of stored acknowledgments',
    writes.length,
    protocol >= SECOND ? bench.members().length : 1,
  );
  install(bench, other);
}

/** A pending rollback and a dampened value take effect although a member that supports neither has joined. */
export function downgrade(bench: Bench): void {
  const { one, other } = bench;
  const set = { kind: 'set', node: one.name, value: '1' } as const;
  const delay = { ms: 600_000, isForNewNames: false };
  bench.request(
    { kind: 'update-attributes', update: { ...set, name: { exact: 'x-dampened' }, delay } },
    one,
  );
  bench.request(
    { kind: 'update-attributes', update: { ...set, name: { exact: 'x-dampened' }, value: '2' } },
    one,
  );
  bench.commit(`add ${A} until it is confirmed`, [put(service(A))], { confirmWithinMs: 60_000 });
  install(bench, other, FIRST);
  expectEqual(bench, 'the dampened value', attributeOf(bench, one, 'x-dampened'), '2');
  bench.request(
    {
      kind: 'update-attributes',
      update: { ...set, name: { exact: 'x-private' }, isPrivate: true },
    },
    one,
  );
  bench.request({
    kind: 'update-attributes',
    update: { kind: 'set', name: { exact: 'x-all' }, value: '3' },
  });
  bench.settle();
  for (const host of bench.members()) {
    expectEqual(bench, `the value for ${host.name}`, attributeOf(bench, host, 'x-all'), '3');
    const isKnown = JSON.stringify(
      attributesHere(controllerOf(bench, host)).nodes.get(one.name),
    ).includes('x-private');
    expectEqual(bench, `the presence of the private value on ${host.name}`, isKnown, host === one);
  }
  bench.eventually('the change is rolled back', () => !isConfigured(bench, A), 60_000);
  install(bench, other);
}

/** An older member is never given an operation for a resource whose ID would make it exit. */
export function olderNames(bench: Bench): void {
  const { one, other, random, agents } = bench;
  bench.configure('add a service', put(service(NON_ASCII)), prefer(NON_ASCII, one));
  const before = agents.runs.length;
  install(bench, other, pick(random, [FIRST, SECOND, THIRD]));
  const verdicts = submit(bench, [[one, put(service(`${NON_ASCII}2`))]], {
    isReplacement: random.chance(1, 2),
  });
  expectEqual(bench, 'the verdict on another such ID', verdicts, ['unsafe']);
  bench.configure('prefer the older member', prefer(NON_ASCII, other));
  bench.expect(
    agents.runs.slice(before).every(({ machine }) => machine !== other),
    'the older member runs no operation',
  );
  install(bench, other);
  bench.expectOn(NON_ASCII, other);
}

/** If a node joins while another is absent, the DC waits for the term to be stored, but not for a full disk. */
export function termStorage(bench: Bench): void {
  const { one, other, random, world } = bench;
  const absent = world.hosts.filter((host) => host !== one && host !== other).slice(0, 1);
  const notes = bench.collect('note');
  install(bench, other, pick(random, [FIRST, SECOND]));
  bench.configure('add a service', put(service(A)), prefer(A, other));
  for (const host of [...absent, other]) bench.stop(host);
  const isFull = random.chance(2, 3);
  other.disk.isFull = isFull;
  other.startDaemon();
  for (const { name } of absent) {
    // Without the witness rule, the record of the clean shutdown is lost if the restarted node's replica wins.
    bench.expendable.add(name);
    bench.eventually(`${other.name} joins`, () =>
      controllerOf(bench, one).replica.seniority.includes(other.id),
    );
    bench.request({ kind: 'unblock' }, one);
  }
  const isDelayed = isFull && absent.length > 0;
  if (isDelayed) {
    // The wait begins with the quorum, but the DC reports it only after a scheduler run that is in progress.
    const endsAt = world.now() + 9000;
    expectDcWait(bench, 'term');
    bench.throughout(
      `${A} waits for the term`,
      () => bench.owner(A) !== other,
      endsAt - world.now(),
    );
  }
  bench.expectOn(A, other);
  expectEqual(
    bench,
    'the warning about the disk',
    notes.some(({ note }) => note.event === 'term-not-stored'),
    isDelayed,
  );
  other.disk.heal();
  bench.startAll();
  install(bench, other);
}
