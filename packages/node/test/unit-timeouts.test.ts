/** Tests starts of systemd units that take longer than the default timeout. */
import assert from 'node:assert/strict';
import { callId, milliseconds } from '@holdfast/base';
import t from 'tap';
import { boot, cluster, configure, endSlow, feed, form, pass } from './support/cluster.js';

const OPERATION = '<operations><op id="s" name="start" interval="0" timeout="20s"/></operations>';
const DEFAULTS =
  '<op_defaults><meta_attributes id="d"><nvpair id="d1" name="timeout" value="20s"/></meta_attributes></op_defaults>';

for (const { name, operations = '', defaults = '', losesDc = false } of [
  { name: "the node and the DC wait for the unit's timeout" },
  { name: 'a new DC also waits for it', losesDc: true },
  { name: "the operation's timeout takes precedence", operations: OPERATION },
  { name: 'op_defaults take precedence', defaults: DEFAULTS },
])
  void t.test(name, (t) => {
    const c = cluster(['a', 'b'], true);
    const [a, b] = c.hosts;
    assert(a !== undefined && b !== undefined);
    for (const host of c.hosts) boot(c, host);
    form(c, c.hosts);
    c.slow.add('web start');
    configure(
      c,
      a,
      `<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
<resources><primitive id="web" class="systemd" type="web">${operations}</primitive></resources>
<constraints><rsc_location id="l" rsc="web" node="b" score="100"/></constraints>${defaults}`,
    );
    const call = callId(b.machine.executor.lastCall);
    feed(c, b, { kind: 'own-timeout', call, timeoutMs: milliseconds(300_000) });
    if (losesDc) {
      a.isUp = false;
      form(c, [b]);
    }
    const isConfigured = operations + defaults !== '';
    pass(c, isConfigured ? 25_000 : 200_000);
    endSlow(c, 'web start');
    const log = [...a.said, ...b.said].join('\n');
    if (isConfigured) t.match(log, 'start of web did not finish within 20s');
    else {
      t.notMatch(log, /timed-out|-lost: .*result/);
      t.same(c.log, ['web start begins on b', 'web start on b']);
    }
    t.end();
  });
