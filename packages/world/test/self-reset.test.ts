/** A member that no device of another node can fence resets itself, and never switches its own outlet off. */
import t from 'tap';
import { type PairOptions, simulatedPair } from './support/pair.ts';

function site(options: PairOptions = {}) {
  const pair = simulatedPair({ level: 'memberships', ...options });
  const { world } = pair;
  const downs: string[] = [];
  const answers: string[] = [];
  world.on('powered-off', ({ node, cause }) => downs.push(`${node} ${cause}`));
  world.on('answered', ({ answer }) => answers.push(JSON.stringify(answer)));
  const failStop = (): void => {
    world.agentFaults.add({ task: 'stop', effect: 'fails', resource: 'web' });
    pair.haone.services.crash('web');
  };
  return { ...pair, downs, answers, failStop };
}

void t.test('the last member of a pair waits for its peer to fence it', (t) => {
  const { world, haone, hatwo, downs, failStop } = site();
  hatwo.freeze(600_000);
  world.run(15_000);
  failStop();
  world.run(200_000);
  t.same(downs, ['hatwo fence', 'haone fence']);
  t.same([hatwo.services.running(), haone.daemon?.isCurrent()], [['web'], true]);
  t.end();
});

void t.test('the last member resets itself if it can start alone', (t) => {
  const { world, haone, downs, failStop } = site({ hasArbitrator: true });
  world.hardware.fail('hatwo');
  world.run(30_000);
  failStop();
  world.run(200_000);
  t.same([downs, haone.services.running()], [['hatwo supply', 'haone panic'], ['web']]);
  t.end();
});

void t.test('an administrator can reboot the last member, but not drill it', (t) => {
  const { world, haone, downs, answers } = site();
  world.hardware.fail('hatwo');
  world.run(15_000);
  haone.request('drill', { kind: 'fence', node: haone.name, action: 'reboot', device: 'fence' });
  world.run(5000);
  t.match(answers, ['no other member']);
  haone.request('reboot', { kind: 'fence', node: haone.name, action: 'reboot' });
  world.run(5000);
  t.same([downs.at(-1), haone.isPowered()], ['haone panic', true]);
  t.end();
});

void t.test('with watchdog fencing, a member is reset and then waited for', (t) => {
  for (const isManual of [false, true]) {
    const { world, haone, hatwo, downs, answers, failStop, runUntil } = site({
      fencing: 'watchdog',
    });
    if (isManual) hatwo.request('r', { kind: 'fence', node: haone.name, action: 'reboot' });
    else failStop();
    runUntil('haone is reset', () => downs.length > 0);
    world.run(10_000);
    t.same(hatwo.services.running(), [], 'the reset itself confirms nothing');
    world.run(30_000);
    t.same([downs, hatwo.services.running()], [['haone panic'], ['web']]);
    if (isManual) t.match(answers, ['reset by its watchdog']);
  }
  t.end();
});
