/** Device selection, device order and timeouts for a target: rows 1 to 12, 19 to 21, 33, 34. */
import assert from 'node:assert/strict';
import { parseXml, readConfiguration } from '@holdfast/cib';
import type { Row } from '../row.ts';
import { bad, budgetS, config, device, level, withStand } from './stand.ts';
import { type FencingConfig, readFencingConfig } from '@holdfast/fencing';

/**
 * Returns a scenario that fences n3 with `off`, and checks the actions that each device receives, the result, and the
 * maximum duration.
 */
function off(
  setup: FencingConfig,
  must: { readonly ran: readonly string[]; readonly end: RegExp; readonly budget?: number },
): () => Promise<void> {
  return () =>
    withStand(setup, async ({ fence, ran }) => {
      assert.match(await fence('n3', 'off'), must.end);
      assert.deepEqual(ran(), must.ran);
      if (must.budget !== undefined) assert.equal(budgetS(setup), must.budget);
    });
}

const SIX = [
  ...['bad1', 'bad2'].map((id) => bad(id)),
  ...['good1', 'good2', 'good3', 'good4'].map((id) => device(id)),
];

export const CHOOSING: readonly Row[] = [
  {
    number: 1,
    name: 'all capable devices are tried before fencing fails',
    run: off(config([bad('a'), bad('b'), bad('c')], [], 2), {
      ran: ['off a', 'off b', 'off c'],
      end: /^failed: c: .*the device refuses/,
      budget: 7,
    }),
  },
  {
    number: 2,
    name: 'one working device is sufficient',
    run: off(config([bad('a'), device('b'), bad('c')], [], 5), {
      ran: ['off a', 'off b'],
      end: /^fenced n3 by b$/,
      budget: 18,
    }),
  },
  {
    number: 3,
    name: 'a device without an agent does not block other devices',
    run: (): Promise<void> => {
      const none = { ...device('a', { pcmk_host_list: 'n3' }), agent: 'fence_none' };
      return withStand(config([none, device('b', { pcmk_host_list: 'n2' })]), async (made) => {
        assert.match(await made.fence('n3', 'off'), /^failed: .*fence_none is not installed/);
        assert.equal(await made.fence('n2', 'off'), 'fenced n2 by b');
      });
    },
  },
  {
    number: 4,
    name: 'a level with one device',
    run: off(config([device('a')], [level(1, 'a')], 5), {
      ran: ['off a'],
      end: /^fenced n3 by a$/,
      budget: 6,
    }),
  },
  {
    number: 5,
    name: 'any capable device is used after the level is removed',
    run: (): Promise<void> => {
      const devices = [device('a'), device('b')];
      return withStand(config(devices, [level(1, 'b')]), async ({ fence, send, ran }) => {
        assert.equal(await fence('n3', 'off'), 'fenced n3 by b');
        send({ kind: 'configure', config: config(devices) });
        assert.equal(await fence('n3', 'off'), 'fenced n3 by a');
        assert.deepEqual(ran(), ['off b', 'off a']);
      });
    },
  },
  {
    number: 6,
    name: 'level 2 is tried after level 1 fails',
    run: off(config([bad('a'), device('b')], [level(1, 'a'), level(2, 'b')]), {
      ran: ['off a', 'off b'],
      end: /^fenced n3 by b$/,
      budget: 48,
    }),
  },
  {
    number: 7,
    name: 'a level requires all its devices and stops at the first failure',
    run: off(
      config(
        SIX,
        [level(1, 'bad1', 'good1'), level(2, 'good2', 'bad2'), level(3, 'good3', 'good4')],
        3,
      ),
      {
        ran: ['off bad1', 'off good2', 'off bad2', 'off good3', 'off good4'],
        end: /^fenced n3 by good3\+good4$/,
        budget: 21,
      },
    ),
  },
  {
    number: 8,
    name: 'a level with an unknown device is skipped',
    run: off(config(SIX, [level(1, 'ghost'), level(2, 'good1', 'ghost'), level(3, 'good2')]), {
      ran: ['off good2'],
      end: /^fenced n3 by good2$/,
    }),
  },
  {
    number: 9,
    name: 'the devices of a removed level are not run',
    run: (): Promise<void> => {
      const levels = [level(1, 'bad1', 'good1'), level(3, 'good3', 'good4')];
      const before = config(SIX, [...levels, level(2, 'good2', 'bad2')]);
      const after = config(SIX, levels);
      return withStand(before, async ({ fence, send, ran }) => {
        send({ kind: 'configure', config: after });
        assert.equal(await fence('n3', 'off'), 'fenced n3 by good3+good4');
        assert.deepEqual(ran(), ['off bad1', 'off good3', 'off good4']);
        assert.equal(budgetS(after), 96);
      });
    },
  },
  {
    number: 10,
    name: 'a level applies to all nodes that match its pattern',
    run: (): Promise<void> => {
      const levels = '<fencing-level id="l" target-pattern="n[0-9]+" index="1" devices="b"/>';
      const setup = { ...config([device('a'), device('b')]), levels: readLevels(levels) };
      assert.deepEqual(
        setup.levels.map(({ target }) => target),
        ['n1', 'n3'],
      );
      return off(setup, { ran: ['off b'], end: /^fenced n3 by b$/ })();
    },
  },
  {
    number: 11,
    name: 'host lists accept commas, semicolons and spaces',
    run: (): Promise<void> => {
      const lists = ['n1,n2', 'n3;n4', 'n5 n6'];
      const devices = lists.map((list, at) => device(`d${at + 1}`, { pcmk_host_list: list }));
      return withStand(config(devices), async ({ fence }) => {
        for (const [at, target] of ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].entries()) {
          const by = `d${Math.floor(at / 2) + 1}`;
          assert.equal(await fence(target, 'off'), `fenced ${target} by ${by}`);
        }
      });
    },
  },
  {
    number: 12,
    name: 'only devices that list the target are used',
    run: (): Promise<void> => {
      const lists: readonly [string, string][] = [
        ['a', 'n1 n2'],
        ['b', 'n2 n3'],
        ['c', 'n1'],
      ];
      const devices = lists.map(([id, list]) => bad(id, { pcmk_host_list: list }));
      return withStand(config(devices), async ({ fence, ran }) => {
        assert.match(await fence('n1', 'off'), /^failed/);
        assert.deepEqual(ran(), ['off a', 'off c']);
      });
    },
  },
  {
    number: 19,
    name: 'a device without a host list is queried for its targets',
    run: dynamic('fail', ['list a', 'off a', 'list b', 'off b', 'list c', 'off c'], /^failed/),
  },
  {
    number: 20,
    name: 'a device fences the targets that it reports',
    run: dynamic('pass', ['list a', 'off a', 'status a'], /^fenced n3 by a$/),
  },
  {
    number: 21,
    name: 'pcmk_host_check=status queries the status of the target',
    run: (): Promise<void> => {
      const by = { pcmk_host_check: 'status' };
      return withStand(config([bad('a', by), bad('b', by), bad('c', by)]), async (made) => {
        assert.match(await made.fence('n3', 'off'), /^failed/);
        const asked = ['a', 'b', 'c'].flatMap((id) => [`status ${id} n3 n3`, `off ${id} n3 n3`]);
        assert.deepEqual(made.journal(), asked);
      });
    },
  },
  {
    number: 33,
    name: "a device's timeout overrides that of the request",
    run: timeouts('4s', [], 12),
  },
  {
    number: 34,
    name: 'device timeouts apply across three levels',
    run: timeouts('4000s', [level(1, 'a'), level(2, 'b'), level(3, 'c')], 4807),
  },
];

function dynamic(mode: string, asked: readonly string[], end: RegExp): () => Promise<void> {
  const given = { mode, mock_dynamic_hosts: 'n3', pcmk_host_check: 'dynamic-list' };
  const devices = ['a', 'b', 'c'].map((id) => device(id, given));
  return () =>
    withStand(config(devices), async ({ fence, journal }) => {
      assert.match(await fence('n3', 'off'), end);
      assert.deepEqual(
        journal().map((line) => line.split(' ').slice(0, 2).join(' ')),
        asked,
      );
    });
}

/** Returns a scenario with three devices whose timeouts are 1 s, unset, and `last`. The request's timeout is 5 s. */
function timeouts(
  last: string,
  levels: FencingConfig['levels'],
  budget: number,
): () => Promise<void> {
  const devices = [
    bad('a', { pcmk_off_timeout: '1s' }),
    bad('b'),
    bad('c', { pcmk_off_timeout: last }),
  ];
  const setup = config(devices, levels, 5);
  return () =>
    withStand(setup, async (made) => {
      assert.match(await made.fence('n3', 'off'), /^failed/);
      const seconds = made.timeouts().map((line) => Math.round(Number(line.split(' ')[2]) / 1000));
      assert.deepEqual(seconds, [1, 5, parseInt(last, 10)]);
      assert.equal(budgetS(setup), budget);
    });
}

function readLevels(topology: string): FencingConfig['levels'] {
  const nodes = ['n1', 'n3', 'other'].map((name, at) => `<node id="${at + 1}" uname="${name}"/>`);
  const read = parseXml(
    `<cib><configuration><crm_config/><nodes>${nodes.join('')}</nodes><resources/><constraints/><fencing-topology>${topology}</fencing-topology></configuration><status/></cib>`,
  );
  if (!read.ok) throw new Error(read.fault.what);
  return readFencingConfig(readConfiguration(read.value).configuration).levels;
}
