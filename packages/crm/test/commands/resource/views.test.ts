/** Tests minor commands that are familiar from crmsh and its guides. */
import { emptyCib } from '@holdfast/cib';
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon, withNodes, withStatus } from '../../support/fake-daemon.js';
import { RUNNING } from '../../support/guide.js';

void t.test("a resource's constraints, operations and scores are shown", async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  const shell = await shellFor(daemon, true);
  for (const line of [
    'configure',
    'primitive fs_res Filesystem params device=/dev/x directory=/mnt fstype=ext4',
    'primitive other Dummy',
    'location l fs_res 100: haone',
    'location m other 100: haone',
    'commit',
    'up',
  ])
    t.equal(await shell.run(line), 0, shell.said.err);
  daemon.cib = withStatus(daemon.cib, RUNNING);
  const said = async (line: string): Promise<string> => {
    shell.said.out = '';
    t.equal(await shell.run(line), 0, shell.said.err);
    return shell.said.out;
  };
  t.equal(await said('resource constraints fs_res'), 'location l fs_res 100: haone\n');
  t.equal(
    await said('resource operations fs_res'),
    'fs_res on haone: start: exit code 0 after 33 ms\nfs_res on hatwo: monitor: exit code 7 after 33 ms\n',
  );
  t.equal(await shell.run('resource operations fs_res hatow'), 105);
  t.match(shell.said.err, 'there is no node hatow. Did you mean hatwo?');
  t.match(await said('resource scores'), /fs_res allocation score on haone: /);
  t.equal(await shell.run('resource constraints nothing'), 105);
  shell.place.shell.client?.close();
});

void t.test('maintenance mode is set for the cluster or for one resource', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  await shell.run('configure primitive a Dummy');
  t.equal(
    await shell.run('maintenance action a monitor'),
    107,
    'an action on a managed resource is refused',
  );
  t.match(
    shell.said.err,
    'a is managed, so the cluster would interfere; run "crm maintenance on a" first',
  );
  for (const line of ['maintenance on a', 'maintenance action a monitor', 'maintenance on'])
    t.equal(await shell.run(line), 0, shell.said.err);
  t.match(shell.said.out, 'a: monitor returned 0');
  await shell.run('configure show');
  t.match(shell.said.out, /meta maintenance=true[^]*maintenance-mode=true/);
  shell.place.shell.client?.close();
});

void t.test('ra validate checks parameters before a resource is configured', async (t) => {
  const root = t.testdir();
  const shell = await shellFor(await fakeDaemon(t), false, root);
  t.equal(await shell.run('ra validate IPaddr2 ip=192.0.2.1'), 0, shell.said.err);
  t.equal(await shell.run('ra validate IPaddr2 ipp=192.0.2.1'), 1);
  t.match(shell.said.err, /has no parameter ipp\. Did you mean ip\?[^]*requires the parameter ip/);
  t.equal(await shell.run('ra validate stonith:external/ipmi'), 1);
  t.match(shell.said.err, 'Use stonith:fence_ipmilan instead (pcmk_host_list replaces hostname,');
  shell.place.shell.client?.close();
});
