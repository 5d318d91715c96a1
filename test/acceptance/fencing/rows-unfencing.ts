/** Unfencing: which devices must be switched on before a node may run resources, and by which node: rows 25 to 32. */
import assert from 'node:assert/strict';
import { ask, form } from '@holdfast/node/test/support/cluster.js';
import { states, three, words } from '@holdfast/node/test/support/fencing.js';
import type { Row } from '../row.ts';
import { bad, config, device, level, withStand } from './stand.ts';
import type { FencingConfig } from '@holdfast/fencing';

const required = (id: string, mode = 'pass') => device(id, { mode }, 'dummy_auto_unfence');

function on(setup: FencingConfig, ran: readonly string[], end: RegExp): () => Promise<void> {
  return () =>
    withStand(setup, async (made) => {
      assert.match(await made.fence('n3', 'on'), end);
      assert.deepEqual(made.ran(), ran);
    });
}

const FOUR = ['r1', 'r2', 'r3', 'r4'];

/** A fabric switch for all three nodes. */
const FABRIC = `<primitive id="fabric" class="stonith" type="fence_fabric">
  <instance_attributes id="f-i"><nvpair id="f-l" name="pcmk_host_list" value="a b c"/></instance_attributes>
  <meta_attributes id="f-m"><nvpair id="f-p" name="provides" value="unfencing"/></meta_attributes>
</primitive>`;

const LEVEL =
  '<fencing-topology><fencing-level id="l1" target="c" index="1" devices="fabric"/></fencing-topology>';

/**
 * Returns a scenario in which c unfences itself, whichever node receives the request. If c is absent, no other node
 * does it instead.
 */
function onTarget(topology: string, target: 'there' | 'gone'): () => Promise<void> {
  return () => {
    const { c, a, b, d } = three({ devices: FABRIC, topology });
    if (target === 'gone') {
      d.isUp = false;
      form(c, [a, b]);
    }
    const answer = words(ask(c, a, { kind: 'fence', node: d.name, action: 'on' })());
    const ofC = new Set(states(a).filter((line) => line.startsWith('c ')));
    if (target === 'there') assert.deepEqual([...ofC], ['c done c'], answer);
    else assert.match(answer, /c is not a member.*a node must run its own/);
    return Promise.resolve();
  };
}

export const UNFENCING: readonly Row[] = [
  {
    number: 25,
    name: 'every device that requires unfencing is switched on',
    run: on(config([required('u1'), required('u2')]), ['on u1', 'on u2'], /^fenced n3 by u1\+u2$/),
  },
  {
    number: 26,
    name: 'unfencing fails if one device fails',
    run: on(config([required('u1'), required('u2', 'fail')]), ['on u1', 'on u2'], /^failed: u2/),
  },
  {
    number: 27,
    name: 'unfencing ignores fencing levels',
    run: on(
      config([required('u1'), required('u2')], [level(1, 'u1'), level(2, 'u2')]),
      ['on u1', 'on u2'],
      /^fenced n3 by u1\+u2$/,
    ),
  },
  {
    number: 28,
    name: 'devices that do not require unfencing are not used',
    run: on(
      config(
        FOUR.flatMap((id) => [required(id), bad(`x-${id}`)]),
        FOUR.map((id, at) => level(at + 1, id, `x-${id}`)),
      ),
      FOUR.map((id) => `on ${id}`),
      /^fenced n3 by r1\+r2\+r3\+r4$/,
    ),
  },
  { number: 29, name: 'a node unfences itself', run: onTarget('', 'there') },
  {
    number: 30,
    name: 'no other node performs the self-unfencing of an offline node',
    run: onTarget('', 'gone'),
  },
  {
    number: 31,
    name: 'a node unfences itself if levels are configured',
    run: onTarget(LEVEL, 'there'),
  },
  {
    number: 32,
    name: 'no other node performs the self-unfencing of an offline node if levels are configured',
    run: onTarget(LEVEL, 'gone'),
  },
];
