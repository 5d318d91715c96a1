/** Tests cluster setup on fresh hosts with fence devices: simulated BMCs and a shared disk. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { Lab, readLabScenario } from '@holdfast/lab';
import t from 'tap';
import { freshHosts, succeeds } from '@holdfast/harness/fresh-hosts.js';

const HOLDFAST = join(import.meta.dirname, '../../../bin/holdfast');
const BMC_PORT = 623;

void t.test(
  'three hosts join over ssh, each fenced by its BMC',
  { skip: missing({ root: true }) },
  async (t) => {
    const { folder, crm, serveSsh, identity, hostKey } = freshHosts(t);
    const machines = ['haone', 'hatwo', 'hathree'];
    const scenario = readLabScenario(
      JSON.stringify({
        name: 'boards',
        folder: join(folder, 'lab'),
        machines: machines.map((name) => ({ name, stateFile: join(folder, name) })),
        devices: machines.map((machine, index) => ({
          ...{ name: `bmc${index + 1}`, kind: 'bmc', machine },
          ...{ address: `127.85.2.${index + 1}`, port: BMC_PORT },
        })),
      }),
    );
    if (!scenario.ok) throw new Error(scenario.fault);
    const lab = await Lab.start(scenario.value);
    t.teardown(() => lab.close());
    const fence = (host: number): string =>
      `--address 127.85.1.${host} --fence ipmi --fence-address 127.85.2.${host} --fence-user admin --password-file -`;
    const init = await crm('one', `cluster init --node haone ${fence(1)}`, 'mistyped\n');
    t.match(init, { code: 0, err: /fence-haone does not work: .*wrong password for user admin/ });
    t.notMatch(init.out + init.err, 'mistyped');
    const fix = /crm (resource param .* password) PASSWORD/.exec(init.err)?.[1] ?? '';
    succeeds(t, await crm('one', `${fix} secret`));

    const { port } = await serveSsh('one', { address: '127.85.1.1', port: 0 });
    await serveSsh('two', { address: '127.85.1.2', port });
    const way = `cluster join 127.85.1.1:${port} --identity ${identity} --host-key ${hostKey}`;
    const second = await crm('two', `${way} --node hatwo ${fence(2)}`, 'secret\n');
    t.match(second, { code: 0, out: /hatwo +by haone +with fence-hatwo +proven/ });

    t.match(
      second.out,
      /haone +by hatwo +with fence-haone +proven/,
      'the suggested command worked',
    );

    const third = `${way} --node hathree ${fence(3)}`;
    const unknown = await crm('three', third, 'secret\n');
    t.match(unknown, {
      code: 1,
      err: /hatwo, which also needs the new corosync\.conf: the host key of/,
    });
    const joined = await crm('three', `${third} --host-key ${hostKey}`, 'secret\n');
    t.match(joined, {
      code: 0,
      out: /hathree has joined the cluster: haone and hatwo and hathree/,
    });
    t.match(joined.out, /hathree +by hatwo +with fence-hathree +proven/);
    t.match(await crm('two', 'cluster status'), { out: /Members: +haone hatwo hathree/ });
  },
);

void t.test('a shared disk fences two hosts', async (t) => {
  const { folder, crm, invite } = freshHosts(t);
  const disk = join(folder, 'disk');
  writeFileSync(disk, Buffer.alloc(1024 * 1024));
  const init = `cluster init --node haone --address 127.86.1.1 --fence sbd --fence-disk ${disk}`;
  t.match(await crm('one', init), {
    code: 64,
    err: /it has no SBD header; create one with holdfast sbd create/,
  });
  t.notOk(existsSync(join(folder, 'one/etc')), 'nothing was written');
  const create = ['sbd', 'create', '--device', disk, '--force'];
  succeeds(t, await runProgram([HOLDFAST, ...create]));
  succeeds(t, await crm('one', init));
  const join2 = 'cluster join --code - --node hatwo --address 127.86.1.2';
  const joined = await crm('two', join2, `${await invite('one')}\n`);
  t.match(joined, { code: 0, out: /hatwo +by haone +with fence-sbd +proven/ });
  t.match(joined.out, /haone +by hatwo +with fence-sbd +proven/);
  t.match(await crm('two', 'configure show fence-sbd'), { out: /pcmk_delay_base="?haone:10s/ });
});

void t.test('the second host can add the first fence device', async (t) => {
  const { folder, crm, invite } = freshHosts(t);
  const disk = join(folder, 'disk');
  writeFileSync(disk, Buffer.alloc(1024 * 1024));
  succeeds(t, await runProgram([HOLDFAST, 'sbd', 'create', '--device', disk, '--force']));
  succeeds(t, await crm('one', 'cluster init --node haone --address 127.89.1.1 --fence manual'));
  const join2 = `cluster join --code - --node hatwo --address 127.89.1.2 --fence sbd --fence-disk ${disk}`;
  const joined = await crm('two', join2, `${await invite('one')}\n`);
  t.match(joined.out, /hatwo +by haone +with fence-sbd +proven/, joined.err);
  t.match(joined.out, /haone cannot be fenced with this method yet: copy \/etc\/holdfast\/sbd/);
  t.match(await crm('two', 'configure show fence-sbd'), { out: /pcmk_delay_base="?haone:10s/ });
  t.notMatch((await crm('one', 'fence race')).out, /DANGER/);
});
