/** Tests that commands that wait for the cluster return when it has nothing left to do, and not before. */
import { ok } from '@holdfast/base';
import { firstChild, readCib } from '@holdfast/cib';
import type { ToolCib } from '@holdfast/pacemaker-tools';
import t from 'tap';
import { type Answers, callTool } from './call.js';
import { CIB } from './cib-file.js';

function toolCibOf(text: string): ToolCib {
  const document = readCib(text);
  if (!document.ok) throw new Error(JSON.stringify(document.fault));
  const { cib, root } = document.value;
  return { cib, root, configuration: firstChild(root, 'configuration') };
}

void t.test('--wait waits for the whole cluster, up to the timeout', (t) => {
  let looks = 0;
  const start = Date.UTC(2026, 10, 23, 22, 17, 30);
  const answers = (busyLooks: number): Answers => ({
    'cluster.status': () => {
      looks += 1;
      const controller = looks <= busyLooks ? 'transition' : 'idle';
      return ok({ controller, node: 'node1', dc: 'node1' } as never);
    },
    'time.wait': ({ ms }) => ({ nowMs: start + looks * ms }),
  });
  t.equal(callTool('crm_resource --wait', answers(3)).code, 0);
  t.equal(looks, 5);
  looks = 0;
  t.equal(callTool('crm_resource --wait -T 10s', answers(1000)).code, 124);
  t.end();
});

void t.test('a node that is not the DC runs the scheduler to find the remaining actions', (t) => {
  const start = Date.UTC(2026, 10, 23, 22, 17, 30);
  const idle = CIB.replace(/<resources>[^]*<.resources>/, '<resources/>').replace(
    /<lrm id="1">[^]*<.lrm>/,
    '',
  );
  const waited = (rows: {
    readonly controller: string;
    readonly dc: string | null;
    readonly cibAt: (ms: number) => string;
  }): number => {
    let ms = 0;
    const { controller, dc, cibAt } = rows;
    const ended = callTool('crm_resource --wait -T 10min', {
      'cluster.status': () => ok({ controller, node: 'node1', dc } as never),
      'cib.read': () => ok(toolCibOf(cibAt(ms))),
      'time.wait': (asked) => ({ nowMs: start + (ms += asked.ms) }),
    });
    t.equal(ended.code, 0, ended.stderr);
    return ms;
  };
  const delayed = CIB.replace(
    '<crm_config/>',
    '<crm_config><cluster_property_set id="o"><nvpair id="d" name="transition-delay" value="2min"/></cluster_property_set></crm_config>',
  );
  const onOther = { controller: 'idle', dc: 'node2' };
  t.ok(waited({ ...onOther, cibAt: () => idle }) <= 1000, 'there is nothing to do');
  const busyFor = (until: number, cib: string) => (ms: number) => (ms < until ? cib : idle);
  const late = waited({ ...onOther, cibAt: busyFor(8000, CIB) });
  t.ok(late >= 8000 && late < 12_000, `the DC starts late: ${late}`);
  const delay = waited({ ...onOther, cibAt: busyFor(110_000, delayed) });
  t.ok(delay >= 110_000, `the DC waits for transition-delay first: ${delay}`);
  const givenUp = waited({ ...onOther, cibAt: () => CIB });
  t.ok(givenUp < 30_000, `the DC never acts: ${givenUp}`);
  const alone = waited({ controller: 'waiting', dc: null, cibAt: () => CIB });
  t.ok(alone < 10_000, `there is no cluster to wait for: ${alone}`);
  t.end();
});

void t.test('a cleanup waits as long as the cluster delays its transition', (t) => {
  const forgotten = CIB.replace(/<lrm_resource id="web"[^]*<.lrm_resource>/, '').replace(
    '<crm_config/>',
    '<crm_config><cluster_property_set id="o"><nvpair id="d" name="transition-delay" value="90s"/></cluster_property_set></crm_config>',
  );
  const probed = CIB.replaceAll('"1:1:0:u"', '"1:2:7:u"').replace('web_start_0', 'web_monitor_0');
  let ms = 0;
  let isCleaned = false;
  const { stdout } = callTool('crm_resource --refresh -r web -N node1', {
    'cib.read': () => ok(toolCibOf(!isCleaned ? CIB : ms < 80_000 ? forgotten : probed)),
    'time.wait': (asked) => ({ nowMs: (ms += asked.ms) }),
    'resource.cleanup': () => {
      isCleaned = true;
      return ok({ version: '0.1.0', storedOn: [], durable: true, warnings: [] });
    },
  });
  t.match(stdout, /got reply \(done\)/);
  t.ok(ms >= 80_000, `${ms}`);
  t.end();
});
