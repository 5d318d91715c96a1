/** Exercises for fencing that has a cause other than a split, and for its timing. */
import { newXmlElement } from '@holdfast/cib';
import { between, type DeviceBehaviorName, pick } from '@holdfast/world';
import { fencingLevels } from '../cluster/fencing.ts';
import { nodeNames, TICKET } from '../scenario/scenario.ts';
import { putObject, setResourceValue } from '../steps/cib-edits.ts';
import { ticketRequest } from '../steps/ticket-actions.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { A, B, fenceDevice, prefer, property, put, service } from './elements.ts';

const FABRIC = 'x-fabric';

function setDevices({ world }: Bench, behavior: DeviceBehaviorName): void {
  world.log('world', `the fence devices are ${behavior}`);
  for (const { controller } of world.hardware.wiring.plugs)
    world.devices.setBehavior(controller, behavior);
}

/** Adds a device that controls access to storage, and returns the nodes that have access. */
function addFabric(bench: Bench): ReadonlySet<string> {
  const { world, random, one, stage } = bench;
  const admitted = new Set<string>();
  world.devices.models.set(FABRIC, (caller, { action, target }) => {
    if (action === 'on') {
      bench.expect(
        caller === target && !(admitted.has(target) && bench.isRunning()),
        `${target} unfences itself, and only once`,
      );
      admitted.add(target);
    }
    if (action === 'off') admitted.delete(target);
    if (action === 'off' && !bench.isRunning())
      stage.waivers.waive('one-owner', `${target} may keep running without its storage`);
    return { code: action === 'status' && !admitted.has(target) ? 2 : 0, output: '' };
  });
  const isImplied = random.chance(1, 2);
  const announce = ({ node }: { readonly node: string }): void => {
    if (isImplied)
      world.host(node).daemon?.input({ kind: 'unfencing-agents', agents: ['fence_fabric'] });
  };
  for (const { name } of world.hosts) announce({ node: name });
  world.on('daemon-started', announce);
  // The nodes still count as unfenced by an earlier fabric if it had the same parameters.
  const hosts = { pcmk_host_list: nodeNames(stage.cluster).join(' '), zone: String(world.now()) };
  const device = fenceDevice(
    FABRIC,
    'fence_fabric',
    hosts,
    isImplied ? {} : { provides: 'unfencing' },
  );
  const parent = pick(random, [undefined, 'group']);
  const level = newXmlElement('fencing-level', {
    id: `${one.name}-1`,
    target: one.name,
    index: '1',
    devices: FABRIC,
  });
  bench.configure(
    'add a fabric device',
    put(parent === undefined ? device : newXmlElement(parent, { id: 'x-fabrics' }, [device])),
    put(level),
    putObject('fencing-topology', `${one.name}-2`),
  );
  return admitted;
}

/** Makes both attempts of the fabric's next "on" fail. */
function failNextUnfencing({ world: { devices } }: Bench): void {
  const working = devices.models.get(FABRIC);
  let attempts = 0;
  devices.models.set(FABRIC, (caller, run) => {
    if (run.action === 'on') attempts += 1;
    const isFailing = run.action === 'on' && attempts <= 2;
    return isFailing || working === undefined ? { code: 1, output: '' } : working(caller, run);
  });
}

/** No service starts on a node without access to the storage, even if the node was cut off without a reboot. */
export function unfencing(bench: Bench): void {
  const { one, other } = bench;
  const admitted = addFabric(bench);
  // A daemon that is cut off while it runs cannot know that until it rejoins.
  const unaware = new Set<string>();
  bench.always('daemon-started', ({ node }) => unaware.delete(node));
  bench.always('stepped', ({ node }) => admitted.has(node) && unaware.add(node));
  bench.always(
    'membership',
    ({ node, membership }) => membership.members.length > 1 && unaware.delete(node),
  );
  bench.always('operation-started', ({ node, op }) => {
    if (op.resource === A && op.task === 'start' && !unaware.has(node))
      bench.expect(admitted.has(node), `${node} is unfenced before a start`);
  });
  bench.configure('add a service', put(service(A)), prefer(A, other));
  bench.expectOn(A, other);
  one.crashDaemon();
  bench.eventually(`${one.name} is cut off`, () => !admitted.has(one.name), FAILOVER_MS);
  bench.settle();
  bench.throughout(`${one.name} stays cut off`, () => !admitted.has(one.name));
  const isRefused = (): boolean =>
    bench.request({ kind: 'fence', node: one.name, action: 'on' }).kind === 'fault';
  bench.expect(isRefused(), 'an absent node cannot be unfenced');
  bench.expendable.clear();
  bench.startAll();
  bench.configure(`move ${A}`, prefer(A, one));
  bench.expectOn(A, one);
  failNextUnfencing(bench);
  bench.expect(isRefused(), 'no other node takes over unfencing that has failed');
}

/** With `loss-policy=fence`, a revocation fences the owner, unless standby has stopped the service first. */
export function ticketFencing(bench: Bench): void {
  const { one, random } = bench;
  const dependency = newXmlElement('rsc_ticket', {
    id: 'x-ticket',
    rsc: A,
    ticket: TICKET.name,
    'loss-policy': 'fence',
  });
  const isStopped = (): boolean => bench.owner(A) === undefined;
  bench.configure(
    'add a service that needs a ticket',
    put(service(A)),
    prefer(A, one),
    put(dependency),
  );
  bench.expect(isStopped(), `${A} waits for its ticket`);
  bench.request(ticketRequest({ granted: 'true', standby: 'false' }));
  bench.expectOn(A, one);
  const [{ daemon }, isGraceful] = [one, random.chance(1, 3)];
  if (isGraceful) bench.request(ticketRequest({ standby: 'true' }));
  else bench.expendable.add(one.name);
  bench.settle();
  bench.request(ticketRequest({ granted: 'false' }), bench.other);
  if (!isGraceful)
    bench.eventually(`${one.name} is fenced`, () => one.daemon !== daemon, FAILOVER_MS);
  bench.expendable.clear();
  bench.throughout(`${A} stays stopped`, isStopped);
}

/** A drill switches nothing, and succeeds only if every device responds to every other member. */
export function drills(bench: Bench): void {
  const { world, one, random, stage } = bench;
  const devices = fencingLevels(stage.cluster, one.name).flat();
  const succeeds = (): boolean =>
    bench.request({ kind: 'drill', node: one.name, device: undefined }).kind !== 'fault';
  bench.expect(succeeds(), 'a drill of working devices succeeds');
  bench.settle();
  for (const { name, daemon } of world.hosts) {
    const proofs = daemon?.node.controller.replica.proofs.filter(
      ({ target, device, isGood }) =>
        target === one.name && isGood && devices.some(({ id }) => id === device),
    );
    bench.expect(
      proofs?.length === devices.length * bench.except(one).length,
      `${name} records every path to ${one.name}`,
    );
  }
  const { id } = pick(random, devices);
  world.devices.setBehavior(id, pick(random, ['failing', 'silent', 'broken']));
  bench.expect(!succeeds(), `a drill reveals that ${id} does not work`);
}

/** A node that cannot stop a service is fenced. The last member of a pair waits for its peer, unless an operator insists. */
export function selfReset(bench: Bench): void {
  const { world, one, other, random, agents } = bench;
  bench.configure('add a service', put(service(A)), prefer(A, one));
  const isAlone = world.hosts.length === 2;
  if (isAlone) bench.stop(other);
  else bench.expendable.add(one.name);
  const downs = bench.collect('powered-off');
  world.agentFaults.add({ task: 'stop', effect: 'fails', resource: A });
  one.services.crash(A);
  bench.run(30_000);
  bench.expendable.add(one.name);
  if (isAlone && random.chance(1, 2)) {
    bench.stage.operator.send(one, 'fence the last member', {
      kind: 'fence',
      node: one.name,
      action: 'reboot',
    });
    bench.eventually(`${one.name} resets itself`, () => downs[0]?.cause === 'panic');
  }
  other.startDaemon();
  bench.eventually(
    `${A} is recovered`,
    () => downs.length > 0 && agents.runsOf(A, 'start').length > 1,
    FAILOVER_MS,
  );
}

/** Failed fencing is retried after increasing pauses, which a new transition does not shorten. */
export function fenceRetries(bench: Bench): void {
  const { one, agents, world } = bench;
  bench.configure('add a service', put(service(A)), prefer(A, one));
  const times: number[] = [];
  bench.on('note', ({ note }) => {
    if (note.event === 'fence-retry') times.push(world.now());
  });
  setDevices(bench, 'failing');
  one.crashDaemon();
  bench.eventually('fencing is tried five times', () => times.length >= 5, 6 * FAILOVER_MS);
  const notes = bench.collect('note');
  bench.request({
    kind: 'update-attributes',
    update: { kind: 'set', name: { exact: 'load' }, node: bench.other.name, value: '1' },
  });
  bench.throughout(
    'the next attempt waits',
    () => notes.every(({ note }) => note.event !== 'fence-started'),
    5000,
  );
  bench.expendable.add(one.name);
  setDevices(bench, 'good');
  bench.eventually(`${A} is recovered`, () => agents.runsOf(A, 'start').length > 1, FAILOVER_MS);
}

/** The head start of the first node of a pair without a delay. */
const ADDED_DELAY_MS = 15_000;

/** A lost node is fenced after its delay and no later, even if an unrelated operation is slow. */
export function fenceDelays(bench: Bench): void {
  const { one, other, random, world, agents, stage } = bench;
  const style = pick(random, ['priority', 'pcmk_delay_base', 'nothing']);
  const isConfigured = style !== 'nothing';
  const delayMs = isConfigured ? 1000 * between(random, 20, 40) : ADDED_DELAY_MS;
  const favorite = isConfigured ? pick(random, [one, one, other]) : world.host('haone');
  const edits =
    style === 'priority'
      ? [property('priority-fencing-delay', `${delayMs}ms`)]
      : fencingLevels(stage.cluster, favorite.name)
          .flat()
          .slice(0, Number(isConfigured))
          .map(({ id }) =>
            setResourceValue(id, 'instance_attributes', style, `${favorite.name}:${delayMs}ms`),
          );
  bench.configure(
    `protect ${favorite.name} by ${style}`,
    ...edits,
    put(service(A, { meta: { priority: '10' } })),
    prefer(A, favorite),
  );
  agents.hold(B, 'start');
  bench.configure('add a slow service', put(service(B)), prefer(B, other));
  const orders = bench.collect('fence-ordered');
  one.crashDaemon();
  if (favorite === one && (style === 'pcmk_delay_base' || world.hosts.length === 2))
    bench.throughout('fencing waits', () => orders.length === 0, delayMs);
  bench.expendable.add(one.name);
  bench.eventually('fencing begins', () => orders.length > 0, 15_000);
  bench.eventually(`${one.name} is switched on again`, () => one.daemon !== undefined, FAILOVER_MS);
  bench.eventually(`${A} runs`, () => bench.owner(A) !== undefined);
}
