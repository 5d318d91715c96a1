import { fail, ok } from '@holdfast/base';
import { firstChild, readCib } from '@holdfast/cib';
import t from 'tap';
import { callTool } from './call.js';
import { CibFile } from './cib-file.js';

const CIB = `<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/>
<resources><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints><rsc_ticket id="t1" rsc="d" ticket="A"/><rsc_ticket id="t2" rsc="d" ticket="C"/></constraints>
</configuration><status><tickets>
<ticket_state id="A" granted="true" last-granted="1700000000" owner="1" standby="true"/>
<ticket_state id="B" granted="false" x="1"/></tickets></status></cib>`;

/** Runs the command against a daemon, and returns its result and the requests that it sent. */
function live(line: string, warnings: readonly string[] = []) {
  const document = readCib(CIB);
  if (!document.ok) throw new Error('the CIB is invalid');
  const { cib, root } = document.value;
  const sent: unknown[] = [];
  const result = callTool(`crm_ticket ${line}`, {
    'cib.read': () => ok({ cib, root, configuration: firstChild(root, 'configuration') }),
    'ticket.change': ({ ticket, values, cleanup }) => {
      sent.push([ticket, values, cleanup]);
      return ticket === 'far'
        ? fail({ code: 'no-quorum', message: 'no quorum' })
        : ok({ warnings });
    },
  });
  return { ...result, sent };
}

void t.test("queries print what Pacemaker's crm_ticket prints", (t) => {
  for (const [line, stdout] of [
    ['-w', 'A\nB\nC\n'],
    ['-t C -l', 'C\trevoked          \n'],
    ['-t A -l', /^A\tgranted \[standby\] last-granted='\w{3} Nov 1\d [\d:]{8} 2023'\n$/],
    ['-t B -L', 'B\trevoked           (granted=false, x=1)\n'],
    ['-t B -q', 'State XML:\n\n<ticket_state id="B" granted="false" x="1"/>\n'],
    ['-q', /^State XML:\n\n<tickets>\n {2}<ticket_state id="A"/],
    ['-t A -c', 'Constraints XML:\n\n<rsc_ticket id="t1" rsc="d" ticket="A"/>\n'],
    ['-c', /<xpath-query>\n.*t1.*\n.*t2/],
    ['-t A -G owner --quiet', '1\n'],
    ['-t B -G standby', 'false\n'],
    ['-t Z -G owner -d 5', '5\n'],
  ] as const) {
    const result = live(line);
    if (typeof stdout === 'string') t.equal(result.stdout, stdout, line);
    else t.match(result.stdout, stdout, line);
  }
  t.end();
});

void t.test('a change is one request, also with the several attributes that Booth sets', (t) => {
  for (const [line, request] of [
    ['-t A -g --force -S owner -v1 -S term -v3', ['A', { granted: 'true', owner: '1', term: '3' }]],
    ['-t A -r --force', ['A', { granted: 'false' }]],
    ['-t Z -s', ['Z', { standby: 'true' }]],
    ['-t A -a -D owner', ['A', { standby: 'false', owner: null }]],
  ] as const)
    t.same(live(line).sent, [[...request, false]], line);
  t.same(live('-t B -C').sent, [['B', {}, true]]);
  t.match(live('-t A -r -f', ['hatwo is absent']), { code: 0, stderr: /warning: hatwo is absent/ });
  t.match(live('-t far -g -f'), { code: 106, stderr: 'crm_ticket: no quorum\n' });
  t.end();
});

void t.test('a refused call changes nothing', (t) => {
  for (const [line, code] of [
    ...['-t A -g', '-t A -r', '-t A -D granted', '-t B -S granted -v yes', '-t A -C'].map(
      (each) => [each, 4] as const,
    ),
    ...['', '-g', '-t A -S x', '-t A -s -v 1', '-t A -s -l', '-s A', '-t A -S x -v 1 -v 2'].map(
      (each) => [each, 64] as const,
    ),
    ...['-t Z -l', '-t C -q', '-t Z -c', '-t A -G none', '-t Z -C'].map(
      (each) => [each, 105] as const,
    ),
    ['-t A -n set -S x -v 1', 3],
  ] as const) {
    const { code: actual, stdout, sent } = live(line);
    t.same([actual, stdout, sent], [code, '', []], line);
  }
  t.end();
});

void t.test('a ticket in a CIB file can be changed', (t) => {
  const file = new CibFile();
  t.equal(file.run('crm_ticket -t T -g -f -S owner -v 2').code, 0);
  t.match(file.run('crm_ticket -t T -L').stdout, /^T\tgranted .*last-granted=.*owner=2/);
  t.equal(file.run('crm_ticket -t T -S owner -v owner+=3 -S term -v term++').code, 0);
  t.match(file.run('crm_ticket -t T -L').stdout, /owner=5, term=1/);
  t.equal(file.run('crm_ticket -t T -C -f').code, 0);
  t.equal(file.run('crm_ticket -t T -q').code, 105);
  t.end();
});
