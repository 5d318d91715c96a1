/** Tests that constraints follow a resource into and out of a group or clone. */
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

void t.test('constraints on a member are moved to its group', async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  t.teardown(() => shell.place.shell.client?.close());
  const constraints = async (...lines: readonly string[]): Promise<string> => {
    for (const line of ['configure', ...lines])
      t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
    shell.said.out = '';
    await shell.run('show type:location type:order type:colocation');
    await shell.run('up');
    return shell.said.out;
  };
  t.equal(
    await constraints(
      'primitive a Dummy',
      'primitive b Dummy',
      'primitive c Dummy',
      'location here a 100: haone',
      'order inside a b',
      'order after c a',
      'group g a b',
    ),
    'location here g 100: haone\norder after c g\norder inside a b\n',
    'constraints between members are kept',
  );
  t.match(shell.said.err, 'INFO: constraint here now applies to g');
  t.match(await constraints('clone k g'), /^location here k 100: haone\norder after c k\n/);
  t.match(await constraints('delete g'), /^location here a 100: haone\norder after c a\n/);
});
