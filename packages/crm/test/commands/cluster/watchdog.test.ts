/** Tests `cluster init watchdog`. */
import { assert, nodeName } from '@holdfast/base';
import { emptyCib, readConfiguration, type XmlElement } from '@holdfast/cib';
import { parseCrmObject, putCrmObject } from '@holdfast/crm-language';
import { fenceLevelsFor, readFencingConfig } from '@holdfast/fencing';
import t from 'tap';
import {
  withInheritedWatchdogLevel,
  withWatchdogLevels,
} from '#src/commands/cluster/watchdog/levels.js';
import { CONF, nodesBench, nodesCib } from '../../support/several-nodes.js';
import { changeReportOf } from '../../support/change-report.js';

const BMC = 'primitive ipmi stonith:fence-ipmi params pcmk_host_list=a';
const PLUG = 'primitive plug stonith:fence-smartplug params pcmk_host_map=a:1';

function levelsOf(cib: XmlElement, node: string): string {
  return fenceLevelsFor(readFencingConfig(readConfiguration(cib).configuration), nodeName(node))
    .map(({ devices }) => devices.join())
    .join(' ');
}

function plan(...lines: readonly string[]): string {
  const cib = ['node 1: a', ...lines].reduce((root, line) => {
    const parsed = parseCrmObject(line.split(' '));
    const put = parsed.ok
      ? putCrmObject(root, parsed.value, { comments: [], isUpdate: true })
      : parsed;
    assert(put.ok, line);
    return put.value;
  }, emptyCib());
  const planned = withWatchdogLevels(cib, ['a']);
  return planned.ok ? levelsOf(planned.value, 'a') : planned.fault;
}

void t.test('the watchdog follows the devices that the cluster would have tried', (t) => {
  t.equal(plan(`${PLUG} meta target-role=Stopped`, BMC), 'ipmi plug fence-watchdog');
  t.equal(plan(BMC, PLUG, 'fencing_topology pattern:.* plug,ipmi'), 'plug,ipmi fence-watchdog');
  t.equal(plan(BMC, 'primitive dog stonith:fence_watchdog'), 'ipmi dog');
  t.equal(plan(), '');
  t.match(plan('primitive vm stonith:fence_virsh'), 'set its pcmk_host_list');
  const pdus = ['left', 'right'].map(
    (id) => `primitive ${id} stonith:fence-pdu params ip=${id} pcmk_host_map=a:1`,
  );
  t.equal(plan(...pdus), 'left,right fence-watchdog', 'two supplies stay in one level');
  t.match(plan(BMC, `fencing_topology a:${' ipmi'.repeat(9)}`), 'renumber its levels');
  t.match(plan(BMC, 'property no-quorum-policy=ignore'), 'no watchdog fires');
  t.match(plan(BMC, 'property stonith-enabled=false'), 'fencing is disabled');
  t.end();
});

void t.test('the levels come last, and an interrupted setup can be repeated', async (t) => {
  const { shell, daemon, path } = await nodesBench(t);
  const init = (...more: readonly string[]) =>
    shell.runCommand('cluster', 'init', 'watchdog', ...more);
  const armed: string[] = [];
  const failAt = (step: string): void => {
    daemon.armWatchdog = ({ node, dry }) => {
      if (step === `${dry ? 'check' : 'arm'} ${node}`) return 'it is in use';
      if (!dry) armed.push(node);
      return undefined;
    };
  };
  const { epoch } = daemon;
  failAt('check hathree');
  t.equal(await init(), 1);
  t.match(shell.said.err, /hathree: it is in use.*nothing was changed/s);
  failAt('arm hatwo');
  t.match(await changeReportOf(shell, 'cluster', 'init', 'watchdog', '--dry-run'), {
    code: 0,
    changed: true,
  });
  t.equal(await init('--qnetd-hostname=127.0.0.1'), 1, 'the arbitrator needs all nodes');
  t.same(armed, []);
  t.equal(await init(), 1);
  t.same([armed, daemon.epoch], [['haone'], epoch]);
  failAt('');
  t.same([await init(), await init(), daemon.epoch], [0, 0, epoch + 1], shell.said.err);
  t.equal(levelsOf(daemon.cib, 'hatwo'), 'off-hatwo fence-watchdog');
  t.match(await changeReportOf(shell, 'cluster', 'init', 'watchdog'), { code: 0, changed: false });
  shell.files.set(path, CONF.replace(/node \{[^}]*hathree[^}]*\}/, ''));
  t.not(await init(), 0);
  t.match(shell.said.err, 'two nodes need an arbitrator');
});

void t.test('a joining node gets a watchdog level only if the cluster uses one', (t) => {
  const joined = (cib: XmlElement) => levelsOf(withInheritedWatchdogLevel(cib, 'hatwo'), 'hatwo');
  const armed = withWatchdogLevels(nodesCib(true), ['haone']);
  t.equal(armed.ok && joined(armed.value), 'off-hatwo fence-watchdog');
  t.equal(joined(nodesCib(true)), '');
  t.end();
});
