/** Device monitoring, status queries and agent metadata: rows 13 to 18, 46 to 49. */
import assert from 'node:assert/strict';
import { parseXml } from '@holdfast/cib';
import { readNodeMachine } from '@holdfast/node';
import { ask } from '@holdfast/node/test/support/cluster.js';
import { three } from '@holdfast/node/test/support/fencing.js';
import type { Row } from '../row.ts';
import { bad, config, device, withStand } from './stand.ts';

const GOOD = device('good');
const DEAF = bad('deaf', { monitor_mode: 'fail' });

/**
 * Returns a scenario in which the monitor always fails. It must be attempted `times` times before the failure is
 * reported.
 */
function monitored(tries: Readonly<Record<string, string>>, times: number): () => Promise<void> {
  const given = { ...DEAF, parameters: { ...DEAF.parameters, ...tries } };
  return () =>
    withStand(config([given]), async ({ monitor, journal }) => {
      const { rc, reason } = await monitor(given);
      assert.deepEqual([rc, reason], [1, 'the device refuses']);
      assert.deepEqual(journal(), Array<string>(times).fill('monitor deaf - -'));
    });
}

export const ASKING: readonly Row[] = [
  {
    number: 13,
    name: 'a device is monitored, whether or not it can fence',
    run: (): Promise<void> => {
      const lame = bad('lame');
      return withStand(config([GOOD, lame]), async ({ monitor, drill }) => {
        assert.equal((await monitor(GOOD)).rc, 0);
        assert.equal((await monitor(lame)).rc, 0);
        assert.equal(await drill('ghost', 'n3'), 'bad: there is no fence device ghost');
      });
    },
  },
  { number: 14, name: 'a failed monitor is retried', run: monitored({}, 2) },
  {
    number: 15,
    name: 'monitor retries are limited',
    run: monitored({ pcmk_monitor_retries: '3' }, 3),
  },
  {
    number: 16,
    name: 'a removed device is not used',
    run: () =>
      withStand(config([GOOD]), async ({ monitor, drill, send }) => {
        assert.equal((await monitor(GOOD)).rc, 0);
        assert.equal(await drill('good', 'n3'), 'good: status: on');
        send({ kind: 'configure', config: config([]) });
        assert.equal(await drill('good', 'n3'), 'bad: there is no fence device good');
      }),
  },
  {
    number: 17,
    name: 'a reboot consists of off, confirmation and on',
    run: () =>
      withStand(config([GOOD]), async ({ fence, rest, journal, notes }) => {
        assert.equal(await fence('n3', 'reboot'), 'fenced n3 by good');
        await rest();
        const steps = journal().map((line) => line.split(' ')[0]);
        assert.deepEqual(
          [steps, notes()],
          [['off', 'status', 'on', 'status'], ['good has powered n3 back on']],
        );
      }),
  },
  {
    number: 18,
    name: 'the history records action, target and state',
    run: (): Promise<void> => {
      const { c, a, d } = three();
      ask(c, a, { kind: 'fence', node: d.name, action: 'off' });
      const last = readNodeMachine(a.machine).fences.at(-1);
      assert.deepEqual([last?.action, last?.target, last?.state], ['off', 'c', 'done']);
      return Promise.resolve();
    },
  },
  {
    number: 46,
    name: "an agent's metadata is read",
    run: () => described('fence_dummy', /shortdesc="Fence agent that switches a file"/),
  },
  {
    number: 47,
    name: 'metadata is accepted despite output on stderr',
    run: () => described('fence_dummy_no_on', /^(?![^]*grumble)[^]*<action name="off"/),
  },
  {
    number: 49,
    name: 'the agent validates its parameters',
    run: () =>
      withStand(config([]), async ({ run }) => {
        const validate = (given: Record<string, string>): Promise<string> =>
          run('fence_holdfast_pdu', 'validate-all', given);
        assert.match(await validate({}), /^1 .*ip is required/);
        assert.match(await validate({ ip: '192.0.2.1' }), /^0 /);
        assert.match(await validate({ ip: '192.0.2.1', snmp_version: '9' }), /^1 .*snmp_version=9/);
      }),
  },
];

export async function described(agent: string, says: RegExp): Promise<void> {
  await withStand(config([]), async ({ metadata }) => {
    const xml = (await metadata(agent)) ?? '';
    assert.match(xml, says);
    assert.equal(parseXml(xml).ok, true, 'it is XML');
  });
}
