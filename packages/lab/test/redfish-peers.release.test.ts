/** Checks the simulated Redfish BMC with two independent clients from Debian. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { type Bench, bench } from './bench.ts';
import { type Ran, runPeer } from './peers.ts';

const PORT = 4430;
const VENDORS = ['generic', 'idrac', 'ilo', 'supermicro'];
const withRedfishtool = { skip: missing({ packages: ['redfishtool'] }) };

async function startBmc(t: Test, options: object): Promise<Bench> {
  const lab = await bench(
    [{ name: 'haone' }],
    [{ name: 'bmc', kind: 'redfish', port: PORT, machine: 'haone', ...options }],
  );
  t.teardown(lab.close);
  return lab;
}

function redfishtool({ address }: Bench, words: string, password = 'secret'): Promise<Ran> {
  const login = ['-r', `${address}:${PORT}`, '-S', 'Always', '-u', 'admin', '-p', password];
  return runPeer('redfishtool', [...login, ...words.split(' ')]);
}

function reaches(lab: Bench, power: string): Promise<void> {
  return eventually(`the machine is ${power}`, () => lab.machine('haone')?.power === power);
}

for (const vendor of VENDORS) {
  void t.test(`redfishtool reads and switches ${vendor}`, withRedfishtool, async (t) => {
    const lab = await startBmc(t, { vendor });
    t.match(await redfishtool(lab, 'Systems -1 get'), { code: 0, out: /"PowerState": "On"/ });
    t.match(await redfishtool(lab, 'Systems -1 reset ForceOff'), { code: 0 });
    await reaches(lab, 'off');
    t.match(await redfishtool(lab, '-A Session Systems -1 get'), {
      code: 0,
      out: /"PowerState": "Off"/,
    });
    t.equal(lab.lab.status().devices[0]?.sessions, 0, 'the session was closed');
    const again = await redfishtool(lab, 'Systems -1 reset ForceOff');
    t.equal(again.code !== 0, vendor === 'idrac' || vendor === 'ilo', again.out);
  });

  void t.test(
    `fence_redfish reboots ${vendor}`,
    { skip: missing({ packages: ['fence-agents'] }) },
    async (t) => {
      const lab = await startBmc(t, { vendor });
      const login = ['-a', lab.address, '-u', String(PORT), '-l', 'admin', '-p', 'secret'];
      t.match(await runPeer('fence_redfish', [...login, '--ssl-insecure', '-o', 'reboot']), {
        code: 0,
        out: /Rebooted/,
      });
      const changes = lab.lab
        .events()
        .flatMap((event) => (event.kind === 'machine' ? [event.power] : []));
      t.same(changes, ['on', 'off', 'on']);
    },
  );
}

void t.test('redfishtool follows a task to its end', withRedfishtool, async (t) => {
  const lab = await startBmc(t, { tasks: true });
  lab.lab.bank('bmc').plant({ switchMs: 500 });
  t.match(await redfishtool(lab, 'Systems -1 reset ForceOff'), { code: 0 });
  t.equal(lab.machine('haone')?.power, 'off');
});

void t.test(
  'redfishtool sees several systems, a wrong password and the session limit',
  withRedfishtool,
  async (t) => {
    const lab = await startBmc(t, { systems: 2, sessions: 1 });
    t.match(await redfishtool(lab, 'Systems list'), { code: 0, out: /"Members@odata.count": 2/ });
    t.match(await redfishtool(lab, 'Systems list', 'wrong'), { out: /401/ });
    t.match(await redfishtool(lab, 'SessionService login'), { code: 0 });
    t.match(await redfishtool(lab, 'SessionService login'), { out: /503/ });
  },
);
