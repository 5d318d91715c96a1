/** Misbehaving devices, tested over real sockets: rows 50 to 60, 79 to 82. */
import assert from 'node:assert/strict';
import { type Bench, bench, runAgent } from '@holdfast/lab/test/bench.js';
import type { Row } from '../row.ts';
import { secretsStaySecret } from './secrets.ts';
import { config, level, withStand } from './stand.ts';
import type { FenceDevice } from '@holdfast/fencing';

const FEEDS = ['n3'];
const BMC = 'packages/lab/bmc-agent';
const FAMILIES = 'packages/lab/families';

async function withLab(
  devices: readonly object[],
  act: (made: Bench) => Promise<void>,
): Promise<void> {
  const made = await bench([{ name: 'n3' }], devices);
  try {
    await act(made);
  } finally {
    await made.close();
  }
}

/** Returns the fencer's configuration for a Holdfast agent that controls a lab device. */
function real(id: string, agent: string, parameters: Record<string, string | number>): FenceDevice {
  const given = Object.entries(parameters).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  return {
    id,
    agent: `fence_holdfast_${agent}`,
    parameters: { pcmk_host_list: 'n3', ...Object.fromEntries(given) },
  };
}

function pdu(made: Bench, id: string, port: number): FenceDevice {
  const quick = { snmp_timeout: '2s', snmp_retries: 0, pcmk_off_retries: 1 };
  return real(id, 'pdu', { ip: made.address, ipport: port, pcmk_host_map: 'n3:1', ...quick });
}

function snmp(name: string, port: number): object {
  return { name, kind: 'snmp', port, feeds: FEEDS };
}

export const DEVICES: readonly Row[] = [
  {
    number: 50,
    name: 'a BMC that acknowledges a command but stays on has not fenced',
    carriedBy: [[BMC, 'a BMC fault is never reported as "off"']],
  },
  {
    number: 51,
    name: 'if a response is lost, the power status decides the result',
    carriedBy: [[BMC, 'after a lost response, the next status query decides the result']],
  },
  { number: 52, name: 'a wrong password is tried only once', run: wrongPassword },
  {
    number: 53,
    name: 'missing privileges are not reported as a wrong password',
    carriedBy: [[BMC, 'errors are distinguished and never reported as "off"']],
  },
  {
    number: 54,
    name: 'a nonexistent outlet is an error',
    run: () =>
      withLab([snmp('pdu', 1161)], async ({ address }) => {
        for (const snmp_version of ['1', '2c']) {
          const at = { ip: address, ipport: 1161, plug: '9', snmp_version };
          for (const action of ['off', 'status', 'reboot']) {
            assert.equal((await runAgent('fence_holdfast_pdu', { ...at, action })).code, 1);
          }
        }
      }),
  },
  {
    number: 55,
    name: 'an SNMP object without a value or of the wrong type is an error',
    carriedBy: [
      [FAMILIES, 'the agent waits while an outlet is switching, and fails on an unknown state'],
    ],
  },
  {
    number: 56,
    name: 'a transitional power state is awaited',
    carriedBy: [
      [FAMILIES, 'the agent waits while an outlet is switching, and fails on an unknown state'],
    ],
  },
  {
    number: 57,
    name: 'a slow relay is not confirmed off before it has switched',
    run: () =>
      withLab([snmp('pdu', 1161)], async (made) => {
        made.lab.bank('pdu').plant({ switchMs: 1500 });
        await withStand(config([pdu(made, 'pdu', 1161)]), async ({ fence }) => {
          assert.equal(await fence('n3', 'off'), 'fenced n3 by pdu');
          assert.equal(made.machine('n3')?.power, 'off');
        });
      }),
  },
  {
    number: 58,
    name: 'switching off one of two power supplies is not sufficient',
    run: twoSupplies,
  },
  {
    number: 59,
    name: 'a node with several plugs is off only if all of them are',
    carriedBy: [[FAMILIES, 'several plugs of one device count as off only if all are off']],
  },
  {
    number: 60,
    name: 'a console that is in use is reported as busy and retried',
    carriedBy: [
      [
        'packages/lab/console',
        'the agent waits for a busy console and tries a wrong password only once',
      ],
    ],
  },
  {
    number: 79,
    name: 'a hung agent is killed with all its child processes',
    carriedBy: [
      [
        'packages/runners/fence',
        'a fence agent that times out is killed with all its child processes',
      ],
    ],
  },
  {
    number: 80,
    name: 'no secret appears in ps, the log, the history or responses',
    run: secretsStaySecret,
  },
  { number: 81, name: 'a BMC that loses power with its host confirms nothing', run: cable },
  {
    number: 82,
    name: 'a virtual machine is fenced from another one',
    needs: 'a fenced virtual machine loses unsynchronized writes',
  },
];

async function wrongPassword(): Promise<void> {
  const console = { name: 'con', kind: 'console', port: 2222, feeds: FEEDS };
  await withLab([console], async (made) => {
    const login = { username: 'apc', password: 'wrong', pcmk_host_map: 'n3:1' };
    const device = real('con', 'console', { ip: made.address, ipport: 2222, ...login });
    await withStand(config([device]), async ({ fence, timeouts }) => {
      assert.match(await fence('n3', 'off'), /^failed: con: .*login denied/);
      assert.equal(timeouts().length, 1, 'though an off has two tries');
    });
    const denied = made.lab
      .events()
      .filter((event) => event.kind === 'session' && event.what === 'denied');
    assert.equal(denied.length, 1);
  });
}

async function twoSupplies(): Promise<void> {
  await withLab([snmp('left', 1161), snmp('right', 1162)], async (made) => {
    const devices = [pdu(made, 'left', 1161), pdu(made, 'right', 1162)];
    await withStand(config(devices, [level(1, 'left', 'right')]), async ({ fence }) => {
      made.lab.bank('right').plant({ silent: true });
      assert.match(await fence('n3', 'off'), /^failed: right: .*no response/);
      assert.equal(made.machine('n3')?.power, 'on', 'it lives on its second supply');
      made.lab.bank('right').plant({ silent: false });
      assert.equal(await fence('n3', 'off'), 'fenced n3 by left+right');
      assert.equal(made.machine('n3')?.power, 'off');
    });
  });
}

async function cable(): Promise<void> {
  const users = [{ name: 'admin', password: 'secret', privilege: 'administrator' }];
  const bmc = { name: 'bmc', kind: 'bmc', port: 6230, machine: 'n3', users };
  await withLab([snmp('pdu', 1161), bmc], async (made) => {
    const login = { username: 'admin', password: 'secret', login_timeout: '500ms' };
    const at = { ip: made.address, ipport: 6230, pcmk_off_retries: 1, ipmi_repeat: '100ms' };
    const first = real('bmc', 'ipmi', { ...at, ...login });
    await made.lab.bank('pdu').switch(1, 'off');
    await withStand(config([first], [level(1, 'bmc')]), async ({ fence }) => {
      assert.match(await fence('n3', 'off'), /^failed: bmc: .*no response from BMC/);
    });
    const both = config([first, pdu(made, 'pdu', 1161)], [level(1, 'bmc'), level(2, 'pdu')]);
    await withStand(both, async ({ fence }) => {
      assert.equal(await fence('n3', 'off'), 'fenced n3 by pdu');
    });
  });
}
