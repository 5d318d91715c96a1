/** Cases for an operator's fencing requests. */
import { readNodeFencerActivity } from '@holdfast/node';
import { instant } from '@holdfast/base';
import { pick } from '@holdfast/world';
import type { Bench } from '../bench.ts';
import { property } from '../elements.ts';
import type { FencerCase, Rack } from './rack.ts';
import { FAILS } from './scripted-device.ts';

/** A node stays off until a manual "on", which is retried and also reaches the level that switched the node off. */
function offAndOn(rack: Rack, { random }: Bench): void {
  const { first, second, third, target } = rack;
  for (const device of [first, second, third]) device.parameters = { pcmk_host_list: target.name };
  const hasLevels = random.chance(2, 3);
  if (hasLevels) rack.install([[first, second], [third]]);
  else rack.installWithoutLevels([second, third]);
  second.replies = { off: FAILS, on: FAILS };
  rack.expectSuccess(rack.fence('off'));
  rack.expectNoCall(third, 'on', 15_000);
  const expectAnswer = rack.send(rack.fence('on'));
  rack.expectCall(second, 'on');
  second.replies = {};
  expectAnswer('succeeds');
  rack.expectCount(second, 'on', 2);
  rack.expectPower();
}

/** A node that is lost soon after an unconfirmed manual "off" stays off. After a later loss, it is rebooted. */
function unconfirmedManualOff(rack: Rack, bench: Bench): void {
  const { first } = rack;
  const isSoon = bench.random.chance(1, 2);
  first.replies = { off: FAILS };
  rack.install([[first]]);
  rack.expectFailure(rack.fence('off'));
  first.replies = {};
  bench.run(isSoon ? 15_000 : 35_000);
  rack.loseTarget();
  if (isSoon) rack.expectNoCall(first, 'on', 10_000);
  else rack.expectReboot();
}

/** Equal requests share one operation, and different ones run in the order of their arrival. */
function queuedRequests(rack: Rack, bench: Bench): void {
  const { first } = rack;
  first.parameters = { pcmk_delay_base: '5s' };
  rack.install([[first]]);
  bench.stop(rack.target);
  const answers = (['reboot', 'reboot', 'off', 'off', 'on'] as const).map((action) =>
    rack.send(rack.fence(action)),
  );
  for (const expectAnswer of answers) expectAnswer('succeeds');
  rack.expectCount(first, 'off', 2);
  rack.expectCount(first, 'on', 1);
  rack.expectPower();
}

/** A confirmation is refused for a member. For a lost node, it ends the pending operation. */
function manualConfirmation(rack: Rack, bench: Bench): void {
  const { first } = rack;
  const isFencing = (): boolean =>
    bench
      .members()
      .some(
        ({ daemon }) =>
          daemon !== undefined && readNodeFencerActivity(daemon.node, instant(0)).length > 0,
      );
  first.parameters = { pcmk_delay_base: '15s' };
  rack.install([[first]]);
  rack.expectFailure(rack.confirmation());
  rack.loseTarget();
  bench.eventually('the status shows the operation', isFencing, 1000);
  first.switch(false);
  rack.expectSuccess(rack.confirmation());
  bench.eventually('the operation ends', () => !isFencing(), 1000);
  rack.expectNoCall(first, 'off');
  bench.settle();
  rack.expectCount(first, 'on', 0);
}

/** A cleanup of the history affects only the finished operations of the named node. */
function historyCleanup(rack: Rack, bench: Bench): void {
  const { first, target } = rack;
  const clear = ({ name: node } = target): boolean => {
    rack.expectSuccess({ kind: 'clear-fence-history', node });
    return bench.other.daemon?.node.controller.replica.fences.at(-1)?.isCleared === true;
  };
  first.parameters = { pcmk_delay_base: '5s' };
  rack.install([[first]]);
  rack.loseTarget();
  bench.expect(!clear(), 'a pending operation is not cleared');
  rack.expectReboot();
  bench.expect(!clear(bench.other), "another node's operation is not cleared");
  bench.expect(clear(), 'a finished operation is cleared');
}

/** A node that learns that it has been confirmed off follows `fence-reaction`. */
function fencedAlive(rack: Rack, bench: Bench): void {
  const reaction = pick(bench.random, ['stop', 'panic']);
  const downs = bench.collect('powered-off');
  rack.install([[rack.first]], property('fence-reaction', reaction));
  rack.supplies = [];
  rack.expectSuccess(rack.fence('reboot'));
  bench.eventually('the daemon exits', () => rack.target.daemon === undefined, 1000);
  bench.expect(downs.length === Number(reaction === 'panic'), `the reaction is ${reaction}`);
  rack.expectNoCall(rack.first, 'off', 10_000);
}

export const REQUEST_CASES: readonly FencerCase[] = [
  offAndOn,
  unconfirmedManualOff,
  queuedRequests,
  manualConfirmation,
  historyCleanup,
  fencedAlive,
];
