/** Tests that the old and new names of an option refer to the same setting. */
import t from 'tap';
import { CibFile } from './cib-file.js';

function fileWith(name: string): CibFile {
  const file = new CibFile();
  file.text = file.text.replace(
    '<crm_config/>',
    `<crm_config><cluster_property_set id="s"><nvpair id="o" name="${name}" value="false"/></cluster_property_set></crm_config>`,
  );
  return file;
}

const PAIRS = [
  ['fencing-enabled', 'stonith-enabled'],
  ['stonith-enabled', 'fencing-enabled'],
  ['stonith_enabled', 'fencing-enabled'],
  ['stop-orphan-resources', 'stop-removed-resources'],
] as const;

void t.test('crm_attribute reads, writes and deletes an option under any name', (t) => {
  for (const [stored, typed] of PAIRS) {
    const file = fileWith(stored);
    t.equal(file.run(`crm_attribute -n ${typed} -G -q`).stdout, 'false\n');
    file.run(`crm_attribute -n ${typed} -v true`);
    t.equal(file.run(`crm_attribute -n ${stored} -G -q`).stdout, 'true\n');
    t.notMatch(file.text, /value="false"/);
    file.run(`crm_attribute -n ${stored} -D`);
    t.not(file.run(`crm_attribute -n ${typed} -G -q`).code, 0);
  }
  t.end();
});

void t.test('crm_resource treats master-max and promoted-max as one meta attribute', (t) => {
  const file = new CibFile();
  file.run('crm_resource -r pings --meta -p promoted-max -v 1');
  file.run('crm_resource -r pings --meta -p master-max -v 2');
  t.equal(file.run('crm_resource -r pings --meta -g promoted-max').stdout, '2\n');
  t.match(file.run('crm_resource -r pings --meta -d promoted-max').stdout, /^Deleted/);
  t.notMatch(file.text, /name="\w+-max"/);
  t.end();
});
