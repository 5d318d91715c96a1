/** Tests with real daemons that a fence agent's metadata makes every node unfence itself. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';

const ACTIONS =
  '<action name="on" on_target="1" automatic="1"/><action name="off"/><action name="status"/>';

/** A fence agent that records "on" in the file `calls` next to it. */
const AGENT = `case "$* $(cat)" in
*metadata*) echo '<resource-agent name="fence_keys"><parameters/><actions>${ACTIONS}</actions></resource-agent>' ;;
*action=on*) echo on >>"$(dirname "$0")/calls" ;;
esac`;

const CONFIGURATION = `configure
primitive keys stonith:fence_keys params pcmk_host_list="haone hatwo"
primitive web ocf:holdfast:dummy op monitor interval=10s
commit
`;

void t.test(
  'each node is unfenced once, before its first resource',
  { timeout: 300_000 },
  async (t) => {
    const cluster = clusterFor(t);
    cluster.install('usr/sbin/fence_keys', AGENT);
    await cluster.start({ tokenMs: 5000 });
    const node = cluster.node('haone');
    const calls = (): readonly string[] => cluster.nodes.map((each) => each.read('usr/sbin/calls'));
    t.match(await node.crm('', CONFIGURATION), { code: 0 });
    const describe = (): string => node.log();
    await eventually('web starts', () => /web start on \w+: exit code 0/.test(node.log()), {
      describe,
    });
    t.match(node.log(), /is powered on[^]*web start on/);
    t.match(await node.crm('-w configure primitive db ocf:holdfast:dummy'), { code: 0 });
    await eventually('db starts', () => /db start on \w+: exit code 0/.test(node.log()), {
      describe,
    });
    t.same(calls(), ['on\n', 'on\n']);
    t.notMatch(node.log(), /web stop on/);
    // Only the DC stores decisions.
    const dc = cluster.nodes.find((each) => each.log().includes('"event":"decision"')) ?? node;
    const client = await dc.client();
    const list = await client.call('decision.list', {});
    const number = Math.max(...(list.ok ? list.value.decisions : []).map((each) => each.number));
    const decision = await client.call('decision.query', { number });
    t.match(
      decision,
      { value: { xml: /name="provides" value="unfencing"/ } },
      'it can be replayed',
    );
  },
);
