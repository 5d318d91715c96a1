/** Sets up two fresh hosts with simulated Redfish BMCs, and fences one of them. */
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { freshHosts, succeeds } from '@holdfast/harness/fresh-hosts.js';
import { Lab, readLabScenario } from '@holdfast/lab';
import t from 'tap';

const HTTPS_PORT = 443;

void t.test(
  'two hosts are set up with Redfish BMCs',
  { skip: missing({ root: true }) },
  async (t) => {
    const { folder, crm, serveSsh, identity, hostKey } = freshHosts(t);
    const machines = ['haone', 'hatwo'];
    const scenario = readLabScenario(
      JSON.stringify({
        name: 'redfish',
        folder: join(folder, 'lab'),
        machines: machines.map((name) => ({ name })),
        devices: machines.map((machine, index) => ({
          ...{
            name: `bmc${index + 1}`,
            kind: 'redfish',
            machine,
            vendor: index === 0 ? 'idrac' : 'ilo',
          },
          ...{ address: `127.84.2.${index + 1}`, port: HTTPS_PORT },
        })),
      }),
    );
    if (!scenario.ok) throw new Error(scenario.fault);
    const lab = await Lab.start(scenario.value);
    t.teardown(() => lab.close());
    const fence = (host: number): string =>
      `--address 127.84.1.${host} --fence-address 127.84.2.${host} --password-file -`;

    const init = `cluster init --node haone --fence redfish --fence-user admin ${fence(1)}`;
    const unconfirmed = await crm('one', init, 'secret\n');
    t.match(
      unconfirmed,
      { code: 64, err: /--fence-certificate: SHA-256 fingerprint/ },
      'a certificate is not pinned without consent',
    );
    const fingerprint = /(\w\w:){31}\w\w/.exec(unconfirmed.err)?.[0] ?? '';
    t.match(await crm('one', `${init} --fence-certificate ${fingerprint}`, 'secret\n'), {
      code: 0,
      out: /The login works, and the device reports that haone is on/,
    });

    const { port } = await serveSsh('one', { address: '127.84.1.1', port: 0 });
    const member = `127.84.1.1:${port} --identity ${identity} --host-key ${hostKey}`;
    const caFile = join(folder, 'lab/bmc2.crt');
    const joined = await crm(
      'two',
      `cluster join ${member} --node hatwo ${fence(2)} --fence-certificate ${caFile}`,
      'secret\n',
    );
    t.match(joined, { code: 0, out: /hatwo +by haone +with fence-hatwo +proven/ });
    t.match(joined.out, /haone +by hatwo +with fence-haone +proven/);

    succeeds(t, await crm('one', '--force fence off hatwo'));
    t.match(lab.status().machines, [{ power: 'on' }, { power: 'off' }]);
  },
);
