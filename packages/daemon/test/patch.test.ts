/** The decisions of a patch. The model itself asserts that no host is changed while it serves or runs a package manager. */
import t from 'tap';
import { measureOutages, newOutageMeter, withOutages } from '#src/patch/outages.js';
import { type ModelNode, PatchWorld } from './support/patch-world.js';

const inPhase = (world: PatchWorld, phase: string, node = 'one'): PatchWorld => {
  world.until(() => world.patch.phase === phase && world.patch.node === node);
  return world;
};

function underCommand(command: Partial<PatchWorld['command']> = {}): PatchWorld {
  const world = new PatchWorld();
  Object.assign(world.command, command);
  world.until(() => world.one.run !== undefined);
  return world;
}

void t.test('a clean patch moves the service once, and forgets the command', (t) => {
  const world = new PatchWorld();
  t.match(world.finish(), {
    phase: 'done',
    job: { line: null },
    turns: [{ result: 'rebooted' }, { result: 'rebooted' }],
  });
  t.same(world.patch.services, [{ name: 'shop', outagesMs: [2500] }]);
  t.same([world.moves, world.standbys, world.banned], [1, [], undefined]);
  t.end();
});

void t.test('a node reboots or restarts its daemon only if it must', (t) => {
  for (const [host, result] of [
    [{}, 'updated'],
    [{ needsRestart: true }, 'restarted'],
    [{ needsRestart: true, needsReboot: true }, 'rebooted'],
  ] as const) {
    const world = new PatchWorld({ forcesReboot: false });
    world.one.host = host;
    t.match(world.finish(), { phase: 'done', turns: [{ result }, { result: 'updated' }] });
  }
  t.end();
});

const CRASHES: Readonly<Record<string, (world: PatchWorld, node: ModelNode) => void>> = {
  'its daemon restarts': (world, node) => {
    world.restartDaemon(node);
  },
  'it loses power': (world, node) => {
    world.cutPower(node);
  },
  'its peer loses power': (world, node) => {
    world.cutPower(world.peerOf(node));
  },
};

/** Returns undefined if the patch has fewer effects. */
function crashBeforeEffect(
  index: number,
  breaks: boolean,
  crash: (typeof CRASHES)[string],
): PatchWorld | undefined {
  const world = new PatchWorld();
  let count = 0;
  world.others.set('files', ['two']);
  world.command.breaks = breaks;
  world.interrupt = (node) => {
    if (count++ !== index) return false;
    crash(world, node);
    return true;
  };
  world.finish();
  world.pass(60_000);
  return count > index ? world : undefined;
}

for (const [name, crash] of Object.entries(CRASHES))
  for (const breaks of [false, true])
    void t.test(`before each effect of a ${breaks ? 'harmful' : 'good'} patch, ${name}`, (t) => {
      const faults: string[] = [];
      let index = 0;
      for (let world; (world = crashBeforeEffect(index, breaks, crash)); index += 1) {
        const { one, two, patch } = world;
        const note = (text: string) =>
          faults.push(`${index}: ${text}: ${patch.failure?.text ?? ''}`);
        if (world.banned !== undefined || world.serving === undefined)
          note('the service is excluded');
        if (one.runs > 1 || two.runs > (breaks ? 0 : 1)) note('the command has run too often');
        if (name.includes('daemon') && (patch.phase === 'done') === breaks)
          note('the result differs');
        world.command.breaks = false;
        if (patch.phase === 'stopped') world.resume();
        if (world.patch.phase !== 'done' && !one.isBroken) note('it cannot be resumed');
        if (world.patch.phase === 'done' && world.standbys.length > 0) note('a standby remains');
      }
      t.same(faults, []);
      t.ok(index > 15, `${index} effects`);
      t.end();
    });

void t.test('a service that fails its check returns, and the second node is not changed', (t) => {
  const world = underCommand({ breaks: true });
  t.match(world.finish().failure, {
    node: 'one',
    text: /^shop did not work on one within 10 s.*the services run on two, and one is in standby$/,
  });
  t.same([world.moves, world.serving?.name, world.two.runs], [2, 'two', 0]);
  t.ok(world.downMs <= 16_000, `two moves and one check take ${world.downMs} ms`);
  world.command.breaks = false;
  t.equal(world.resume().phase, 'done');
  t.end();
});

void t.test('a service moves only when the one before it has passed its check', (t) => {
  const harmful = underCommand({ breaks: true });
  harmful.others.set('files', ['two']);
  t.equal(harmful.finish().phase, 'stopped');
  t.same(harmful.others.get('files'), ['two'], 'it is not interrupted for a patch that fails');

  const good = inPhase(new PatchWorld(), 'command');
  good.others.set('files', ['two']);
  good.until(() => good.others.get('files')?.at(-1) === 'one');
  t.same([good.one.hasServedPatched, good.standbys], [true, []]);
  t.match([good.finish().phase, good.moves, good.others.get('files')?.length], ['done', 1, 2]);
  t.end();
});

void t.test('a later stage waits for current data', (t) => {
  const world = inPhase(new PatchWorld(), 'move', 'two');
  world.others.set('files', ['two']);
  world.until(() => world.serving === world.one);
  world.one.currentAt = world.now + 60_000;
  world.pass(50_000);
  t.same([world.others.get('files'), world.patch.waiting], [['two'], 'the data is behind']);
  t.equal(world.finish().phase, 'done');
  t.end();
});

void t.test('a failure in a later stage returns the earlier ones too', (t) => {
  const world = inPhase(new PatchWorld(), 'move', 'two');
  world.others.set('files', ['two']);
  world.until(() => world.others.get('files')?.at(-1) === 'one');
  world.facts = { failures: new Map([['key', { node: 'one', text: 'files failed on one' }]]) };
  t.match(world.finish().failure, { text: /^files failed on one; the services run on two/ });
  t.same(world.others.get('files'), ['two', 'one', 'two']);
  t.same([world.serving?.name, world.moves, world.two.runs], ['two', 2, 0]);
  t.same([world.standbys, world.banned], [['one'], undefined]);
  t.end();
});

void t.test('a failed start ends the trial at once', (t) => {
  const world = inPhase(new PatchWorld(), 'move', 'two');
  world.until(() => world.banned !== undefined);
  world.facts = { failures: new Map([['key', { node: 'one', text: 'shop failed on one' }]]) };
  t.match(world.finish().failure, { text: /^shop failed on one; the services run on two/ });
  t.end();
});

void t.test('a node is not patched if its service fails on the unpatched peer', (t) => {
  const world = new PatchWorld();
  world.serving = world.one;
  world.two.isBroken = true;
  t.match(world.finish().failure, { node: 'two', text: /the services run on one$/ });
  t.same([world.one.runs, world.standbys, world.banned], [0, [], undefined]);
  t.end();
});

void t.test(
  'a failed or interrupted command leaves the node in standby until it is resumed',
  (t) => {
    const [failed, interrupted] = [underCommand({ code: 100 }), underCommand()];
    interrupted.cutPower(interrupted.one);
    t.match(failed.finish().failure, { text: 'exit code 100 on one', output: 'output' });
    t.match(interrupted.finish().failure, { text: 'was interrupted on one' });
    for (const world of [failed, interrupted]) {
      world.pass(600_000);
      t.same([world.standbys, world.downMs], [['one'], 0]);
      world.command.code = 0;
      t.equal(world.resume().phase, 'done');
    }
    t.end();
  },
);

void t.test('a command that exceeds its time is awaited by the next attempt', (t) => {
  const world = underCommand({ ms: 700_000 });
  t.match(world.finish().failure, { text: 'exceeded 10 min and was left running' });
  world.command.ms = 1000;
  t.equal(world.resume().phase, 'done');
  t.end();
});

void t.test('the reboot waits for another package manager, and needs the DRBD module', (t) => {
  const [locked, lacking] = [underCommand(), underCommand()];
  locked.one.isLocked = true;
  lacking.one.host = { bootProblem: 'the kernel has no DRBD' };
  t.match(locked.finish().failure, { text: 'one has waited 5 min: a package manager is running' });
  t.match(lacking.finish().failure, { text: 'not rebooted, because the kernel has no DRBD' });
  t.same([locked.one.boots, lacking.one.boots], [0, 0]);
  t.end();
});

void t.test('the standby ends without a person if the serving node dies', (t) => {
  for (const [command, limitMs] of [
    [{}, 15_000],
    [{ code: 1 }, 135_000],
    [{ ms: 3_000_000 }, 125_000],
  ] as const) {
    const world = underCommand(command);
    world.cutPower(world.two, Infinity);
    world.until(() => world.serving === world.one);
    t.ok(world.downMs <= limitMs, `${world.downMs} ms`);
    t.match(world.finish().failure, { text: /so one is online again$/ });
    t.equal(world.one.boots, 0);
  }
  t.end();
});

void t.test('a node that lacks data is not blamed if its peer dies', (t) => {
  for (const phase of ['patched', 'return']) {
    const world = inPhase(new PatchWorld({ forcesReboot: false }), phase);
    world.cutPower(world.two, Infinity);
    t.match(world.finish().failure, { text: /^two was lost/ });
    t.same(world.standbys, []);
  }
  t.end();
});

void t.test("an administrator's standby is never ended", (t) => {
  const world = underCommand({ code: 1 });
  world.finish();
  world.one.standby = 'administrator';
  world.cutPower(world.two, Infinity);
  world.pass(600_000);
  t.same(world.standbys, ['one']);
  t.end();
});

void t.test('the patch stops if an administrator takes over', (t) => {
  for (const [standby, text] of [
    ['off', 'has brought one online'],
    ['administrator', 'has taken over the standby of one'],
  ] as const) {
    const world = underCommand();
    world.one.standby = standby;
    t.match(world.finish().failure, { text });
    t.same([world.one.standby, world.one.boots], [standby, 0]);
  }
  t.end();
});

void t.test('nothing begins in maintenance mode, or without the consent of the peer', (t) => {
  for (const facts of [{ maintenance: 'two is in maintenance' }, { isShared: false }]) {
    const world = new PatchWorld();
    world.facts = facts;
    t.equal(world.finish().phase, 'stopped');
    t.same([world.one.runs, world.standbys], [0, []]);
  }
  t.end();
});

void t.test('the peer reports a node that does not return from its reboot', (t) => {
  const world = inPhase(new PatchWorld(), 'reboot');
  world.one.upAt = Infinity;
  t.match(world.finish().failure, { text: 'one has not rejoined within 5 min' });
  t.end();
});

void t.test('a pending check prolongs an interruption, but begins none', (t) => {
  const meter = newOutageMeter();
  const common = {
    name: 'proxy',
    isPlaced: true,
    problem: undefined,
    isDefinite: false,
    checkTimeoutMs: 0,
  };
  const states = [
    ['one', 'passed'],
    ['one', 'pending'],
    ['one', 'passed'],
    ['two', 'pending'],
    ['two', 'passed'],
  ] as const;
  for (const [index, [node, checks]] of states.entries())
    measureOutages(meter, [{ ...common, nodes: [node], checks }], index * 1000);
  t.same(withOutages([], meter), [{ name: 'proxy', outagesMs: [2000] }]);
  t.end();
});
