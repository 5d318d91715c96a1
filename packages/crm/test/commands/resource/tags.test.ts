import { everyResourceElement, nvpairValue } from '@holdfast/crm-language';
import { loadConfiguration } from '@holdfast/crm-language/test/support/configuration-lines.js';
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

const CONFIGURATION = `rsc_template base Dummy
primitive orders Dummy
primitive stock @base
primitive other Dummy
location near other 10: haone
tag backends: orders base near
tag rules: near`;

void t.test('resource commands act on the resources of a tag', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.cib = loadConfiguration(daemon.cib, CONFIGURATION);
  const run = (line: string) => crm(daemon, ['resource', ...line.split(' ')]);
  const having = (name: string, value: string) =>
    everyResourceElement(daemon.cib)
      .filter((each) => nvpairValue(each, 'meta_attributes', name) === value)
      .map(({ attributes }) => attributes['id']);
  for (const [verb, name, value] of [
    ['stop', 'target-role', 'Stopped'],
    ['start', 'target-role', 'Started'],
    ['unmanage', 'is-managed', 'false'],
    ['maintenance', 'maintenance', 'true'],
  ] as const) {
    t.match(await run(`${verb} backends`), { code: 0 });
    t.same(having(name, value), ['orders', 'stock'], verb);
  }
  t.match(await run('stop backends rules'), { code: 1, err: /tag rules contains no resources/ });
  t.same(having('target-role', 'Stopped'), []);
  t.match(await run('restart backends typo'), { code: 105, err: /no resource typo/ });
  t.equal(
    (await run('status backends orders')).out,
    'resource orders is NOT running\nresource stock is NOT running\n',
  );
  await run('cleanup backends');
  const cleanups = daemon.asked.filter(({ method }) => method === 'resource.cleanup');
  t.same(JSON.stringify(cleanups).match(/(?<="resource":")\w+/g), ['orders', 'stock']);
});
