/** Tests how `crm_resource` selects one of several parameters with the same name. */
import t from 'tap';
import { CibFile } from './cib-file.js';

void t.test('a set or an nvpair can be selected by ID', (t) => {
  const file = new CibFile();
  t.equal(
    file.run('crm_resource -r web -p user -v www --set-name own --nvpair own-user').stdout,
    "Set 'web' option: id=own-user set=own name=user value=www\n",
  );
  t.match(
    file.text,
    /<instance_attributes id="own">\s*<nvpair id="own-user" name="user" value="www"/,
  );
  file.run('crm_resource -r web -p port -v 81 -s own');
  t.match(
    file.text,
    /id="web-port" name="port" value="80"[^]*id="own-port" name="port" value="81"/,
  );
  const several = file.run('crm_resource -r web -d port --nvpair nothing');
  t.equal(several.stdout, '', 'no nvpair has that ID');
  t.equal(
    file.run('crm_resource -r web -d port -i web-port').stdout,
    "Deleted 'web' option: id=web-port name=port\n",
  );
  t.notMatch(file.text, 'web-port');
  t.match(file.text, 'own-port');
  t.end();
});

void t.test('an unsupported option names the command to use instead', (t) => {
  const { code, stderr } = new CibFile().run('crm_resource --digests -r web -N node1');
  t.equal(code, 3);
  t.match(stderr, 'crm configure simulate');
  t.end();
});
