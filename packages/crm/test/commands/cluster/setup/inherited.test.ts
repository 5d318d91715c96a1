/** Tests which parameters a joining node's fence device inherits. */
import { fenceKindNamed } from '@holdfast/bootstrap';
import { emptyCib, parseXml } from '@holdfast/cib';
import { changeCibSection, findResourceElement, nvpairValues } from '@holdfast/crm-language';
import { configureFencing } from '#src/commands/cluster/setup/fence/device.js';
import t from 'tap';
import { shellFor } from '../../../support/crm.js';
import { fakeDaemon, withNodes } from '../../../support/fake-daemon.js';

const V3 = 'snmp_version=3 username=v3 password=lrm:// pcmk_off_timeout=90s';
const PDU = 'pcmk_host_map=hatwo:2 community=new';

/** The kind, the parameters of the first node's device, and those of the new device at address `b`. */
const ROWS = [
  [
    'pdu',
    `ipaddr=b plug=1 ipport=1161 family=raritan community=old ${V3}`,
    `${PDU} ipport=1161 family=raritan ${V3}`,
  ],
  ['pdu', `ip=a ipport=1161 family=generic oid_state=1.3.6 delay=5 ${V3}`, `${PDU} ${V3}`],
  ['smartplug', 'ip=a mac=02:00:00:00:00:01', 'pcmk_host_map=hatwo:2 username=user password=new'],
] as const;

const pairsOf = (text: string) => text.split(' ').map((each) => each.split('='));

void t.test('everything is inherited that does not identify the other node', async (t) => {
  for (const [word, existing, expected] of ROWS) {
    const pairs = pairsOf(`pcmk_host_map=haone:1 pcmk_delay_base=20s ${existing}`).map(
      ([name = '', value = '']) => `<nvpair id="p-${name}" name="${name}" value="${value}"/>`,
    );
    const resources = parseXml(
      `<resources><primitive id="fence-haone" class="stonith" type="fence-${word}"><instance_attributes id="p">${pairs.join('')}</instance_attributes></primitive></resources>`,
    );
    const kind = fenceKindNamed(word);
    if (!resources.ok || kind === undefined) throw new Error(word);
    const cib = withNodes(emptyCib(), 'haone', 'hatwo');
    const daemon = await fakeDaemon(
      t,
      changeCibSection(cib, 'resources', () => resources.value),
    );
    const { place, said } = await shellFor(daemon, true);
    const answers = {
      'fence-address': 'b',
      'fence-plug': '2',
      'fence-user': 'user',
      'password-file': 'new',
    };
    t.equal(
      await configureFencing(place.shell, { kind, node: 'hatwo', answers, others: ['haone'] }),
      0,
    );
    if (word === 'pdu') t.match(said.err, 'run: crm resource secret fence-hatwo set password');
    const device = findResourceElement(daemon.cib, 'fence-hatwo');
    t.same(
      device && nvpairValues(device, 'instance_attributes'),
      Object.fromEntries(pairsOf(`ip=b ${expected}`)),
    );
  }
});
