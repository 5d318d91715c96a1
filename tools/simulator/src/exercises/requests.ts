/** Exercises for requests that do not change the configuration, and for those that must be refused. */
import { nodeName } from '@holdfast/base';
import { newXmlElement } from '@holdfast/cib';
import { memberMessageObstacle, type OperatorRequest } from '@holdfast/controller';
import { pick } from '@holdfast/world';
import { OPERATOR_USER as user } from '../run/operator.ts';
import { putObject } from '../steps/cib-edits.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, prefer, put, service, type Values } from './elements.ts';
import { controllerOf, expectEqual, verdictOf } from './observations.ts';

const TICKET = 'x-site';

export function ticketChange(
  values: Values,
  ticket: string = TICKET,
): OperatorRequest & { kind: 'change-ticket' } {
  return { kind: 'change-ticket', ticket, values, user };
}

export function expectVerdict(bench: Bench, verdict: string, ...requests: OperatorRequest[]): void {
  for (const request of requests)
    expectEqual(
      bench,
      `the verdict on ${JSON.stringify(request)}`,
      verdictOf(bench.request(request)),
      verdict,
    );
}

/** A mistaken or unsafe request is refused with the right code, and disturbs no service. */
export function refusals(bench: Bench): void {
  const { one, other, agents, random } = bench;
  const node = nodeName(pick(random, [`${one.name}x`, 'elsewhere']));
  const attribute = { kind: 'set-attribute', node, name: 'color', value: 'red', user } as const;
  bench.configure('add a service', put(service(A)), prefer(A, one));
  const before = agents.runs.length;
  expectVerdict(
    bench,
    'unknown-node',
    { ...attribute, lifetime: 'reboot' },
    { ...attribute, lifetime: 'forever' },
    { kind: 'cleanup', resource: A, node },
    { kind: 'fail-resource', resource: A, node },
    { kind: 'fence', node, action: 'reboot' },
  );
  expectVerdict(
    bench,
    'refused',
    { kind: 'fail-resource', resource: B, node: one.name },
    { kind: 'fence', node: one.name, action: 'reboot', device: 'x-missing' },
  );
  expectVerdict(bench, 'unsafe', { kind: 'confirm-fenced', node: one.name, by: user });
  expectVerdict(
    bench,
    'invalid',
    { kind: 'update-attributes', update: { kind: 'set', name: { pattern: '(' }, value: '1' } },
    ticketChange({}),
    ticketChange({ granted: 'true' }, 'two words'),
    ticketChange({ granted: 'perhaps' }),
    ticketChange({ id: 'other' }),
    ticketChange({ owner: 'two\nlines' }),
  );
  bench.settle();
  expectEqual(bench, 'the number of operations', agents.runs.length, before);
  bench.expendable.add(one.name);
  const fences = bench.collect('fence-ordered');
  const isReplacement = random.chance(1, 2);
  bench.on('fence-ordered', () => {
    if (fences.length > 1) return;
    bench.stage.operator.edit(other, `delete ${one.name}`, putObject('nodes', String(one.id)), {
      isReplacement,
      onAnswer: (answer) => {
        bench.expect(answer.kind === 'fault', 'a lost node cannot be deleted before it is fenced');
      },
    });
  });
  one.crashDaemon();
  bench.eventually(`${A} is recovered`, () => agents.runsOf(A, 'start').length > 1, FAILOVER_MS);
}

/** A service runs only while its ticket is granted and active. A cleanup deletes every attribute of the ticket. */
export function tickets(bench: Bench): void {
  const { one, other, random } = bench;
  const step = (request: OperatorRequest, isRunning: boolean): void => {
    expectVerdict(bench, 'accepted', request);
    bench.settle();
    expectEqual(bench, `the activity of ${A}`, bench.owner(A) !== undefined, isRunning);
  };
  bench.configure(
    'add a service with a ticket',
    put(service(A)),
    prefer(A, one),
    put(
      newXmlElement('rsc_ticket', { id: 'x-needs', rsc: A, ticket: TICKET, 'loss-policy': 'stop' }),
    ),
  );
  step(ticketChange({ granted: pick(random, ['true', 'yes', '1']), owner: 'here' }), true);
  step(ticketChange({ standby: 'on' }), false);
  step(ticketChange({ standby: 'false' }), true);
  if (random.chance(1, 2)) bench.stop(other);
  step({ ...ticketChange({}), isCleanup: true }, false);
  bench.startAll();
  for (const host of bench.members())
    bench.expect(
      controllerOf(bench, host).replica.tickets.every(({ id }) => id !== TICKET),
      `${host.name} has deleted the ticket`,
    );
}

/** A message reaches only the member to which it is addressed, exactly once. */
export function memberMessages(bench: Bench): void {
  const { one, other } = bench;
  const effects = bench.collect('effect');
  const isReachable = (): boolean =>
    memberMessageObstacle(controllerOf(bench, one), other.name) === undefined;
  bench.expect(isReachable(), `${other.name} can be queried`);
  one.daemon?.input({ kind: 'member-message', to: other.name, body: 'query' });
  bench.settle();
  const received = effects.flatMap(({ node, effect }) =>
    effect.kind === 'member-message' ? [[effect.from, node, effect.body]] : [],
  );
  expectEqual(bench, 'the list of deliveries', received, [[one.name, other.name, 'query']]);
  bench.stop(other);
  bench.expect(!isReachable(), 'an absent node cannot be queried');
}
