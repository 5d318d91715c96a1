import t from 'tap';
import { simulatedPair } from './support/pair.ts';

for (const index of [0, 1])
  void t.test(`the DC role ends up on node ${index + 1} if only its scheduler works`, (t) => {
    const { world, haone } = simulatedPair();
    const daemons = world.hosts.flatMap(({ daemon }) => daemon ?? []);
    for (const each of daemons) each.isSchedulerBroken = true;
    haone.services.crash('web');
    world.run(30_000);
    t.same(haone.services.running(), []);
    for (const each of daemons) each.isSchedulerBroken = each !== daemons[index];
    world.run(10_000);
    t.same(haone.services.running(), ['web']);
    for (const { isAlive, node } of daemons)
      t.same([isAlive, node.controller.replica.seniority[0]], [true, index + 1]);
    t.end();
  });
