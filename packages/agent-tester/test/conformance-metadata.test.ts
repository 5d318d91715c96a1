import t from 'tap';
import { findMetadataFaults } from '#src/conformance/metadata-errors.js';
import { readTestedMetadata } from '#src/conformance/metadata.js';

const SUBJECT = {
  ...{ file: './web', type: 'web', resource: 'r', node: 'n', peers: [], parameters: {} },
  script: undefined as string | undefined,
};

const ACTIONS = `<action name="start" timeout="20s"/><action name="stop" timeout="20"/>
  <action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/>`;

function metadata(parameters: string, actions = ACTIONS): string {
  return `<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="web"><parameters>${parameters}</parameters><actions>${actions}</actions></resource-agent>`;
}

function parameter(attributes: string, content = '<content type="string"/>'): string {
  return `<parameter ${attributes}><shortdesc>Text</shortdesc>${content}</parameter>`;
}

const TABLE: readonly {
  readonly why: string;
  readonly text: string;
  readonly script?: string;
  readonly faults: readonly RegExp[];
}[] = [
  { why: 'nothing is wrong', text: metadata(parameter('name="port"')), faults: [] },
  {
    why: 'every agent can be stopped',
    text: metadata('', ACTIONS.replace(/<action name="stop"[^>]*>/, '')),
    faults: [
      /^the metadata does not list the action stop: add <action name="stop" timeout="20s"\/>$/,
    ],
  },
  {
    why: 'a timeout must be there and be a time',
    text: metadata(
      '',
      ACTIONS.replace('timeout="20"', '').replace('"20s" interval', '"soon" interval'),
    ),
    faults: [
      /^the action stop has no timeout/,
      /^the timeout of monitor in the metadata is "soon"/,
    ],
  },
  {
    why: 'who promotes must be able to demote',
    text: metadata('', `${ACTIONS}<action name="promote" timeout="20s"/>`),
    faults: [/^the metadata lists promote without demote/],
  },
  {
    why: 'a shell reads no name with a dash',
    text: metadata(parameter('name="listen-port"')),
    faults: [
      /^OCF_RESKEY_listen-port is not a valid shell variable name: rename the parameter to listen_port$/,
    ],
  },
  {
    why: 'a type and a default that contradict each other, and no type',
    text: metadata(
      parameter('name="port"', '<content type="integer" default="http"/>') +
        parameter('name="address"', ''),
    ),
    faults: [/^the default of the parameter port is "http"/, /^the parameter address has no type/],
  },
  {
    why: 'one name twice',
    text: metadata(parameter('name="port"') + parameter('name="port"')),
    faults: [/^the metadata describes the parameter port more than once/],
  },
  {
    why: 'a value can only be taken over by an agent that reloads',
    text: metadata(parameter('name="port" reloadable="1"')),
    faults: [/^the parameter port is marked as reloadable/],
  },
  {
    why: 'what the agent reads can be set; what it gives itself, its defaults and the words of the cluster need not',
    text: metadata(''),
    script: [
      ': ${OCF_RESKEY_port=${OCF_RESKEY_port_default}}',
      '# OCF_RESKEY_old is gone',
      'OCF_RESKEY_own=1; echo $OCF_RESKEY_own $OCF_RESKEY_CRM_meta_timeout',
    ].join('\n'),
    faults: [/^the agent reads OCF_RESKEY_port, /],
  },
  {
    why: 'the cluster has names of its own for what it says',
    text: metadata(''),
    script: 'echo "from $OCF_RESKEY_migrate_source"',
    faults: [/is never set: the cluster passes it as OCF_RESKEY_CRM_meta_migrate_source$/],
  },
];

for (const { why, text, script, faults } of TABLE) {
  void t.test(`metadata: ${why}`, (t) => {
    const read = readTestedMetadata(text);
    if (!read.ok) throw new Error(read.fault);
    const found = findMetadataFaults(read.value, { ...SUBJECT, script }).faults;
    t.equal(found.length, faults.length, found.join('\n'));
    for (const [index, pattern] of faults.entries()) t.match(found[index], pattern);
    t.end();
  });
}

void t.test('invalid metadata is rejected with the location of the error', (t) => {
  t.match(readTestedMetadata('Loading\n<resource-agent/>'), {
    ok: false,
    fault: /prints "Loading" before the XML/,
  });
  t.match(readTestedMetadata('<agent>\nSalt & pepper</agent>'), {
    ok: false,
    fault: /^line 2 of the metadata has a bare &.*: write &amp;$/,
  });
  t.match(readTestedMetadata('<agent'), { ok: false, fault: /not valid XML: line 1, column/ });
  t.match(readTestedMetadata('<agent/>'), {
    ok: false,
    fault: /root element of the metadata is <agent>/,
  });
  t.end();
});
