/** Tests that an error names the line to fix, even if it is detected only when the whole configuration is checked. */
import t from 'tap';
import { crm } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

void t.test('an error found at commit names the line that caused it', async (t) => {
  const daemon = await fakeDaemon(t);
  const script = [
    'primitive a Dummy',
    'group g a',
    'order o \\',
    ' aa g',
    'fencing_topology haone: pdu',
    'commit',
  ];
  const { code, err } = await crm(daemon, ['configure'], script.join('\n'));
  t.equal(code, 1);
  t.match(err, /^ERROR: line 3: o: first="aa": there is no resource with this id/m);
  t.match(err, /^ERROR: line 5: fencing.*"pdu": there is no fence device/m);
  t.match(err, /^ERROR: line 6: nothing was committed$/m);
});

void t.test('an invalid element in an XML file is reported with its line', async (t) => {
  const daemon = await fakeDaemon(t);
  const xml = `<cib><configuration>
  <resources>
    <primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>
    <odd
      id="b"/>
  </resources></configuration></cib>`;
  const { code, err } = await crm(daemon, ['configure', 'load', 'xml', 'update', '-'], xml);
  t.equal(code, 1);
  t.match(err, '-: line 4: xml: <odd> does not belong to any configuration section');
});

const SMILE = '<operations \u{1f642}="1"/>';

void t.test('an error in the topology as a whole names its line', async (t) => {
  const script = [
    'primitive f stonith:fence_ipmilan params pcmk_host_list=haone ip=192.0.2.1',
    'fencing_topology haone: f hatwo: f',
    'primitive a Dummy',
  ].join('\n');
  const { err } = await crm(await fakeDaemon(t), ['configure'], script);
  t.match(err, /^ERROR: line 2: fencing_topology: f switches off haone/m);
});

void t.test('an element without an ID is located through its parent', async (t) => {
  const daemon = await fakeDaemon(t);
  const primitive = (id: string, inside: string): string =>
    `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy">${inside}</primitive>`;
  const operations = '<operations><op id="c1" name="monitor" interval="10s"/></operations>';
  const script = [
    `xml ${primitive('a', SMILE)}`,
    `xml ${primitive('b', '<operations><odd/></operations>')}`,
    `xml ${primitive('c', operations)}`,
  ].join('\n');
  const { code, err } = await crm(daemon, ['configure'], script);
  t.equal(code, 1);
  t.match(err, /^ERROR: line 1: a: .*="1": is not a valid attribute name in <operations>$/m);
  t.match(err, /^ERROR: line 2: b: <odd> has no effect inside <operations>/m);
  t.notMatch(err, 'line 3: ');
});

void t.test('an error found at commit names the line of the loaded file', async (t) => {
  const daemon = await fakeDaemon(t);
  const text = 'primitive a Dummy\n\norder o aa a\n';
  const loaded = await crm(daemon, ['configure', 'load', 'update', '-'], text);
  t.match(loaded, { code: 1, err: /^ERROR: -: line 3: o: first="aa": there is no resource/m });
  const xml = `<configuration><crm_config/><nodes/>
  <resources><!-- a
    comment --><primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/></resources>
  <constraints>
    <rsc_order id="o" first="aa" then="a"/></constraints></configuration>`;
  const replaced = await crm(daemon, ['configure', 'load', 'xml', 'replace', '-'], xml);
  t.match(replaced, { code: 1, err: /^ERROR: -: line 5: o: first="aa": there is no resource/m });
});

void t.test('a name that is invalid in XML is reported with its line', async (t) => {
  const daemon = await fakeDaemon(t);
  const before = daemon.cib;
  const script =
    'primitive a Dummy\nbundle b docker image=x storage storage-mapping id=s so$rce-dir=/a\n';
  const { code, err } = await crm(daemon, ['--force', 'configure'], script);
  t.equal(code, 1);
  t.match(err, /^ERROR: line 2: s: so\$rce-dir="\/a": is not a valid attribute name/m);
  t.equal(daemon.cib, before);
});
