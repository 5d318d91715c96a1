import t from 'tap';
import { FILE } from '../../support/corosync-file.js';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

void t.test('verify FILE gives the findings of the live checks', async (t) => {
  const shell = await shellFor(await fakeDaemon(t), true);
  t.teardown(() => shell.place.shell.client?.close());
  await shell.run('configure property stonith-enabled=false');
  await shell.run('configure primitive vip ocf:holdfast:address params ip=192.0.2.50');
  await shell.run('configure primitive pdu stonith:fence_apc_snmp params ip=198.51.100.9');
  const verify = async (text: string): Promise<string> => {
    shell.said.err = '';
    shell.files.set('/new.conf', text);
    t.equal(await shell.run('corosync verify /new.conf'), 0, shell.said.err);
    return shell.said.err;
  };
  const arbitrated = (host: string): string =>
    FILE.replace('two_node: 1', `device {\nmodel: net\nvotes: 1\nnet {\nhost: ${host}\n}\n}`);
  t.match(await verify(arbitrated('192.0.2.2')), 'runs on node hatwo');
  t.match(await verify(arbitrated('127.0.0.1')), 'is a loopback address');
  t.match(await verify(arbitrated('192.0.2.50')), 'depends on the resource vip');
  t.match(await verify(arbitrated('192.0.2.7')), "the cluster's only link");
  t.notMatch(await verify(arbitrated('203.0.113.7')), /arbitrator|fenc/);
  t.match(await verify(FILE), 'two_node is set, but fencing is disabled');
  t.match(await verify(FILE.replace('192.0.2.2', '192.0.2.50')), 'ring address of hatwo');
  await shell.run('configure property stonith-enabled=true');
  t.match(await verify(FILE.replaceAll('192.0.2', '198.51.100')), 'same network as the ring');
});
