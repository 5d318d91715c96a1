/** Tests that with `record-pending=false`, clients see an operation only after it has finished. */
import { readNodeMachine } from '@holdfast/node';
import t from 'tap';
import { boot, cluster, configure, endSlow, form, type Host } from './support/cluster.js';

function inside(recordPending: string): string {
  const start = `<op id="s" name="start" interval="0" timeout="60s"${recordPending}/>`;
  return `<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/></nodes>
<resources><primitive id="web" class="ocf" provider="holdfast" type="dummy"><operations>${start}</operations></primitive></resources>`;
}

/** Returns the recorded operations of the service. Pending ones end with a question mark. */
function record(host: Host): readonly string[] {
  const [state] = readNodeMachine(host.machine).cib.status.nodes;
  const ops = state?.history.find(({ resource }) => resource === 'web')?.ops ?? [];
  return ops.map(({ task, callId }) => (callId < 0 ? `${task}?` : task));
}

void t.test('a pending start is shown unless record-pending is false', (t) => {
  for (const [option, underWay] of [
    ['', ['start?']],
    [' record-pending="true"', ['start?']],
    [' record-pending="false"', ['monitor']],
  ] as const) {
    const c = cluster(['a'], false);
    const [a] = c.hosts;
    if (a === undefined) throw new Error('one host');
    boot(c, a);
    form(c, [a]);
    c.slow.add('web start');
    configure(c, a, inside(option));
    t.same(record(a), underWay, option);
    endSlow(c, 'web start');
    t.same(record(a), ['start', 'monitor'], option);
  }
  t.end();
});
