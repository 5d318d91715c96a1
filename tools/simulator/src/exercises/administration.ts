/** Exercises for what an administrator configures and is told. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import { between, pick } from '@holdfast/world';
import { resourceSet, tagElement } from '../cluster/constraint-forms.ts';
import { OPERATOR_USER } from '../run/operator.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, prefer, put, service, type Values } from './elements.ts';

function setAttribute(bench: Bench, name: string, value: string | null): void {
  bench.request({
    kind: 'update-attributes',
    update: { kind: 'set', name: { exact: name }, node: bench.one.name, value },
  });
}

/** Each form of location constraint attracts a service, for as long as its rule applies. */
export function locations(bench: Bench): void {
  const { one, other, random } = bench;
  const location = (values: Values, ...inner: XmlElement[]): XmlElement =>
    newXmlElement('rsc_location', { id: 'x-location', ...values }, inner);
  const rule = (values: Values, ...inner: XmlElement[]): XmlElement =>
    location({ rsc: A }, newXmlElement('rule', { id: 'x-rule', ...values }, inner));
  const expression = (attribute: string, operation: string, value: string): XmlElement =>
    newXmlElement('expression', { id: 'x-expression', attribute, operation, value });
  const [score, node] = ['INFINITY', one.name];
  bench.configure(
    'add a service',
    put(service(A)),
    prefer(A, other),
    put(tagElement('x-tag', [A])),
  );
  const end = new Date(bench.dc().wallMs() + 60_000).toISOString().replace(/\.\d+/, '');
  const forms = {
    pattern: location({ 'rsc-pattern': '^x-[ab]$', node, score }),
    set: location({ node, score }, resourceSet('x-set', [A])),
    tag: location({ rsc: 'x-tag', node, score }),
    ban: rule({ score: '-INFINITY' }, expression('#uname', 'ne', node)),
    attribute: rule({ score }, expression('weight', 'gt', '100')),
    'score-attribute': rule({ 'score-attribute': 'weight' }, expression('weight', 'gt', '0')),
    date: rule(
      { score },
      expression('#uname', 'eq', node),
      newXmlElement('date_expression', { id: 'x-date', operation: 'lt', end }),
    ),
  };
  const [form, element] = pick(random, Object.entries(forms));
  setAttribute(bench, 'weight', '9000');
  bench.configure(`add a location constraint (${form})`, put(element));
  bench.expectOn(A, one);
  setAttribute(bench, 'weight', '20');
  if (form.endsWith('attribute') || form === 'date') bench.expectOn(A, other, FAILOVER_MS);
}

/** An unconfirmed change is rolled back on time, even by a DC with another clock. Other changes stay. */
export function commitConfirmed(bench: Bench): void {
  const { world, random } = bench;
  const confirmWithinMs = between(random, 80_000, 100_000);
  const has = (id: string): boolean =>
    bench
      .members()
      .every(({ daemon }) =>
        daemon?.node.controller.store.configuration.resources.some((each) => each.id === id),
      );
  for (const host of world.hosts) host.stepClock(between(random, -3_600_000, 3_600_000));
  if (random.chance(1, 2)) bench.stop(bench.one);
  bench.commit(`add ${A} until it is confirmed`, [put(service(A))], { confirmWithinMs });
  const dueAt = world.now() + confirmWithinMs;
  bench.startAll();
  if (random.chance(1, 2)) bench.stop(bench.dc());
  const isConfirmed = random.chance(1, 3);
  if (isConfirmed) bench.request({ kind: 'confirm-changes', user: OPERATOR_USER });
  bench.commit(`add ${B} as another user`, [put(service(B))], { user: 'colleague' });
  bench.throughout(
    'the change stays',
    () => has(A),
    dueAt - world.now() + (isConfirmed ? 10_000 : -3000),
  );
  if (!isConfirmed) bench.eventually('the change is rolled back', () => !has(A), 6000);
  bench.expect(has(B), 'the later change stays');
}

/** A secret is acknowledged only if every node has stored it, and it appears in no log or CIB. */
export function secrets(bench: Bench): void {
  const { one, other, world } = bench;
  const write = (value: string, isForMembers: boolean): boolean => {
    const effects = bench.collect('effect');
    const answer = bench.request(
      { kind: 'write-secret', resource: A, parameter: 'password', value, isForMembers },
      other,
    );
    const holders = effects.filter(({ effect }) => JSON.stringify(effect).includes(value));
    bench.expect(
      holders.every(({ effect }) => effect.kind === 'secret-file'),
      'the secret goes only to its file',
    );
    bench.expect(
      answer.kind === 'fault' || holders.length === bench.members().length,
      'every member stores the secret',
    );
    return answer.kind !== 'fault';
  };
  bench.expect(write('first-secret', false), 'the secret is accepted');
  for (const { name, disk } of world.hosts) {
    disk.isFull = true;
    bench.expect(!write('second-secret', false), `the full disk of ${name} is reported`);
    disk.heal();
  }
  bench.stop(one);
  bench.expect(!write('third-secret', false), 'a secret is refused while a node is absent');
  bench.expect(write('fourth-secret', true), 'a secret for the members is accepted');
}

/** Every event causes one alert on each node that is responsible for it. */
export function alerts(bench: Bench): void {
  const { one, other } = bench;
  const effects = bench.collect('effect');
  const expectAlert = (
    fields: Readonly<Record<string, unknown>>,
    hosts: readonly { readonly name: string }[],
  ): void => {
    const matches = (event: Readonly<Record<string, unknown>>): boolean =>
      Object.entries(fields).every(([key, value]) => event[key] === value);
    const senders = effects
      .filter(({ effect }) => effect.kind === 'alert' && matches(effect.event))
      .map(({ node }) => node)
      .sort()
      .join();
    const wanted = hosts
      .map(({ name }) => name)
      .sort()
      .join();
    bench.expect(
      senders === wanted,
      `the alert ${JSON.stringify(fields)} is sent by [${wanted}], not by [${senders}]`,
    );
  };
  setAttribute(bench, 'color', 'red');
  // The deletion may go to another node, which would ignore it until the value has arrived there.
  bench.settle();
  setAttribute(bench, 'color', null);
  bench.configure('add a service', put(service(A)), prefer(A, one));
  for (const value of ['red', null]) expectAlert({ name: 'color', value }, [bench.dc()]);
  expectAlert({ resource: A, task: 'start', rc: 0 }, [one]);
  expectAlert({ resource: A, task: 'monitor', intervalMs: 0 }, []);
  one.services.crash(A);
  bench.expectOn(A, one);
  expectAlert({ resource: A, task: 'monitor', rc: 7 }, [one]);
  bench.expendable.add(one.name);
  one.crashDaemon();
  bench.eventually(`${one.name} reboots`, () => one.daemon !== undefined, FAILOVER_MS);
  bench.settle();
  expectAlert({ node: one.name, state: 'lost' }, bench.except(one));
  expectAlert({ node: one.name, state: 'member' }, bench.members());
  expectAlert({ node: one.name, kind: 'fencing', isGood: true }, bench.except(one));
  if (bench.restart(other)) expectAlert({ node: other.name, state: 'lost' }, bench.except(other));
}
