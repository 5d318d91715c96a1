/** Checks typical resource definitions against the metadata of Debian's agents. */
import { execFileSync } from 'node:child_process';
import { missing } from '@holdfast/base/test/needs.js';
import { parseCrmObject, splitCommandLine } from '@holdfast/crm-language';
import t from 'tap';
import { checkResourceParameters } from '#src/core/draft/parameters.js';
import { readAgentMetadata, type ShellAgentMetadata } from '#src/core/agents.js';

const ROWS: readonly (readonly [line: string, fault?: string])[] = [
  ['stonith:fence_apc_snmp params ip=192.0.2.1 plug=1'],
  ['stonith:fence_apc_snmp params ipaddr=192.0.2.1 port=1'],
  ['stonith:fence_apc_snmp params plug=1', 'requires the parameter ip'],
  ['ocf:pacemaker:ping params host_list=192.0.2.1 dampen=5s'],
  ['ocf:pacemaker:ping params host_list=192.0.2.1 dampen=10'],
  [
    'ocf:pacemaker:ping params host_list=192.0.2.1 dampen=often',
    'dampen="often": expected a duration such as 5s',
  ],
  ['ocf:pacemaker:ping params host_list=192.0.2.1 failure_score='],
  ['ocf:pacemaker:ping params dampen=5s', 'requires the parameter host_list'],
  ['ocf:heartbeat:pingd params host_list=192.0.2.1'],
  ['ocf:heartbeat:IPaddr2', 'requires the parameter ip'],
  ['ocf:heartbeat:IPaddr2 params ip=192.0.2.1 cidr_netmask=24'],
];

function metadataOf(agent: string): ShellAgentMetadata {
  const [, provider = '', type = ''] = agent.split(':');
  const [program, words] =
    type === ''
      ? [`/usr/sbin/${provider}`, ['-o', 'metadata']]
      : [`/usr/lib/ocf/resource.d/${provider}/${type}`, ['meta-data']];
  const env = { ...process.env, OCF_ROOT: '/usr/lib/ocf' };
  const read = readAgentMetadata(agent, execFileSync(program, words, { env, encoding: 'utf8' }));
  if (!read.ok) throw new Error(read.fault.message);
  return read.value;
}

const skip = missing({
  packages: ['fence-agents', 'resource-agents', 'pacemaker-resource-agents'],
});

void t.test('typical definitions are validated against agent metadata', { skip }, (t) => {
  const said = new Map<string, ShellAgentMetadata>();
  for (const [line, fault] of ROWS) {
    const words = splitCommandLine(`primitive d ${line}`);
    const parsed = words.ok ? parseCrmObject(words.value) : words;
    if (!parsed.ok || parsed.value.kind !== 'resource') throw new Error(line);
    const [agent = ''] = line.split(' ');
    const metadata = said.get(agent) ?? metadataOf(agent);
    said.set(agent, metadata);
    const faults = checkResourceParameters(parsed.value.element, metadata, false);
    t.match(faults, fault === undefined ? [] : [fault], line);
    t.equal(faults.length, fault === undefined ? 0 : 1, line);
  }
  t.end();
});

void t.test('a parameter renamed with OCF 1.1 markup is recognized', (t) => {
  const parameter = (attributes: string, inside = ''): string =>
    `<parameter ${attributes}>${inside}<content type="string"/></parameter>`;
  const old = parameter(
    'name="old" required="1"',
    '<deprecated><replaced-with name="new"/></deprecated>',
  );
  const read = readAgentMetadata(
    'ocf:x:y',
    `<resource-agent><parameters>${old}${parameter('name="new" required="1"')}</parameters></resource-agent>`,
  );
  t.match(read, {
    value: {
      parameters: [
        { name: 'old', isRequired: false },
        { name: 'new', isRequired: true, oldNames: ['old'] },
      ],
    },
  });
  t.end();
});
