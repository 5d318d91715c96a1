/** Tests that resources that need Corosync's C libraries are reported. */
import { describeCibFault, parseXml, verifyConfiguration } from '@holdfast/cib';
import t from 'tap';

function messagesFor(agent: string, parameters: Record<string, string>): string {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="r-${name}" name="${name}" value="${value}"/>`,
  );
  const cib = parseXml(
    `<cib><configuration><resources><clone id="c"><primitive id="r" ${agent}><instance_attributes id="r-i">${pairs.join('')}</instance_attributes></primitive></clone></resources></configuration></cib>`,
  );
  if (!cib.ok) throw new Error('the CIB of the test is not XML');
  return verifyConfiguration(cib.value)
    .map(describeCibFault)
    .filter((message) => message.includes('C libraries'))
    .join('\n');
}

void t.test('DLM, GFS2, OCFS2 and lvmlockd are reported', (t) => {
  const ocf = (provider: string, type: string): string =>
    `class="ocf" provider="${provider}" type="${type}"`;
  const filesystem = ocf('heartbeat', 'Filesystem');
  const rows: readonly [string, Record<string, string>, RegExp][] = [
    [ocf('pacemaker', 'controld'), {}, /DLM needs/],
    ['class="systemd" type="dlm.service"', {}, /DLM needs/],
    [ocf('heartbeat', 'lvmlockd'), {}, /lvmlockd needs/],
    [ocf('heartbeat', 'LVM-activate'), { vg_access_mode: 'lvmlockd' }, /lvmlockd needs/],
    [filesystem, { fstype: 'gfs2' }, /GFS2 needs/],
    [ocf('holdfast', 'filesystem'), { fstype: 'OCFS2' }, /OCFS2 needs/],
    [filesystem, { fstype: 'gfs2', options: 'lockproto=lock_nolock' }, /^$/],
    [filesystem, { fstype: 'xfs' }, /^$/],
    [ocf('heartbeat', 'LVM-activate'), { vg_access_mode: 'system_id' }, /^$/],
  ];
  for (const [agent, parameters, message] of rows)
    t.match(messagesFor(agent, parameters), message, `${agent} ${JSON.stringify(parameters)}`);
  t.end();
});
