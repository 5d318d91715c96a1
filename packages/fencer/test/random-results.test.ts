/** The fencer's invariants under random results of its devices. */
import t from 'tap';
import { prng } from '@holdfast/base';
import { bench, config, device, level, OFF } from './support/bench.ts';

const TOPOLOGIES = [
  [],
  [level('hatwo', 1, 'a', 'b'), level('hatwo', 2, 'c')],
  ['a', 'b', 'c'].map((id, index) => level('hatwo', index + 1, id)),
];

void t.test(
  'with random device results, each request gets one result, and success is always confirmed',
  (t) => {
    let proofs = 0;
    for (let seed = 1; seed <= 200; seed += 1) {
      const dice = prng(seed);
      const setup = config(
        [
          device('a', { pcmk_delay_max: '3' }),
          device('b', { pcmk_host_map: 'haone:1;hatwo:2' }),
          device('c'),
        ],
        TOPOLOGIES[dice.below(TOPOLOGIES.length)],
      );
      const { ask, answer, tick, due } = bench(setup, seed);
      const open = new Map<number, string>();
      const answered: string[] = [];
      let isProven = false;
      let now = 0;
      const hear = (said: readonly string[]): void => {
        for (const line of said) {
          const [verb = '', , action = ''] = line.split(' ');
          if (verb === 'run') open.set(Number(line.split('#')[1]), action);
          if (verb === 'kill') open.delete(Number(line.split('#')[1]));
          if (verb === 'fenced' && !isProven) t.fail(`SEED=${seed}: ${line} without confirmation`);
          if (verb === 'fenced') proofs += 1;
          if (verb === 'fenced' || verb === 'failed') {
            answered.push(...(/ for ([\w,]+)/.exec(line)?.[1] ?? '').split(','));
          }
        }
      };
      for (const id of ['f1', 'f2', 'f3']) hear(ask(id, 'hatwo', 'reboot', now));
      for (let turn = 0; turn < 200 && (open.size > 0 || due() !== undefined); turn += 1) {
        const [next] = open;
        now = dice.chance(1, 4) || next === undefined ? Math.max(now, due() ?? now) : now + 10;
        if (next === undefined || now === due()) hear(tick(now));
        else {
          const [call, action] = next;
          const code = dice.below(3);
          open.delete(call);
          isProven = action === 'status' && code === OFF;
          hear(answer(call, code, now));
        }
      }
      if (answered.sort().join() !== 'f1,f2,f3')
        t.fail(`SEED=${seed}: answered ${answered.join()}`);
    }
    t.ok(proofs > 20 && proofs < 200, `${proofs} of 200 runs confirmed fencing`);
    t.end();
  },
);
