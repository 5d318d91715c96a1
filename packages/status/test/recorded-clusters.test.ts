/** Compares the status of every recorded cluster with Pacemaker's output for it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { epochMs } from '@holdfast/base';
import { SCHEDULER_COLLECTIONS } from '@holdfast/base/test/scheduler-cases.js';
import { readCib } from '@holdfast/cib';
import {
  describeFailCountStatus,
  describeFailedOperationStatus,
  describeNodeStatus,
  describeOperationHistory,
  readClusterStatus,
  describeResourceStatus,
  describeTicketStatus,
} from '@holdfast/status';
import t from 'tap';

/** Returns the lines under `Node List:` and `Full List of Resources:`, without bullets. */
function recorded(directory: string, name: string): readonly string[] {
  const summary = readFileSync(join(directory, 'summary', `${name}.summary`), 'utf8');
  const [, after = ''] = summary.split('Current cluster status:\n');
  const [status = ''] = after.split(/\n(?:Transition Summary|Performing Requested|Executing)/);
  return status
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^ {2}\* /.test(line))
    .map((line) => line.replace(/^ {4}/, '').replace('* ', ''))
    .map(newerWords);
}

/**
 * Normalizes the label for maintenance mode: the installed Pacemaker version prints "unmanaged", but newer versions
 * print "maintenance".
 */
function newerWords(line: string): string {
  return line.replace(/\bmaintenance([,)])/, 'unmanaged$1');
}

function read(directory: string, name: string): readonly string[] {
  const got = readCib(readFileSync(join(directory, 'xml', `${name}.xml`), 'utf8'));
  if (!got.ok) return [JSON.stringify(got.fault)];
  const { cib } = got.value;
  const decidedAt = Number(cib.attributes['execution-date'] ?? 1_790_000_000);
  const cluster = readClusterStatus(cib, epochMs(decidedAt * 1000));
  const lines = [
    ...describeNodeStatus(cluster),
    ...describeResourceStatus(cluster, { showsPending: true }),
  ];
  return lines.map(newerWords);
}

for (const { name: kind, directory, caseNames, skip } of SCHEDULER_COLLECTIONS) {
  void t.test(`the status of each ${kind} cluster matches Pacemaker's output`, { skip }, (t) => {
    const [folder, names] = [directory(), caseNames()];
    t.ok(names.length > 0, `${names.length} clusters`);
    for (const name of names)
      t.equal(read(folder, name).join('\n'), recorded(folder, name).join('\n'), name);
    t.end();
  });
}

void t.test(
  'failures, fail counts, operations and tickets are printed in the Pacemaker format',
  (t) => {
    const text = `<cib><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>
    <primitive id="db" class="ocf" provider="heartbeat" type="pgsql"><meta_attributes id="m">
    <nvpair id="t" name="migration-threshold" value="3"/></meta_attributes></primitive></resources>
    </configuration><status><tickets><ticket_state id="t1" granted="true" standby="true"/></tickets>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="1"><instance_attributes id="s"><nvpair id="f" name="fail-count-db#monitor_60000" value="2"/>
    </instance_attributes></transient_attributes><lrm id="1"><lrm_resources>
    <lrm_resource id="db" class="ocf" provider="heartbeat" type="pgsql">
    <lrm_rsc_op id="a" operation_key="db_start_0" operation="start" interval="0" call-id="4" rc-code="0" op-status="0" transition-key="1:1:0:u" exec-time="1500"/>
    <lrm_rsc_op id="b" operation_key="db_monitor_60000" operation="monitor" interval="60000" call-id="5" rc-code="7" op-status="0" transition-key="2:1:0:u" exec-time="61001" exit-reason="no process"/>
    </lrm_resource></lrm_resources></lrm></node_state></status></cib>`;
    const got = readCib(text);
    if (!got.ok) throw new Error(JSON.stringify(got.fault));
    const cluster = readClusterStatus(got.value.cib, epochMs(0));
    t.same(describeFailedOperationStatus(cluster), [
      "db 60s-interval monitor on n1 returned 'not running' (no process) after 1m1.001s",
    ]);
    t.same(describeFailCountStatus(cluster), [
      '* Node: n1:',
      '  * db: migration-threshold=3 fail-count=2',
    ]);
    t.same(describeOperationHistory(cluster), [
      '* Node: n1:',
      '  * db: migration-threshold=3 fail-count=2:',
      '    * (4) start: exec-time="1500ms" queue-time="0ms" rc=0 (ok)',
      '    * (5) monitor: interval="60000ms" exec-time="61001ms" queue-time="0ms" rc=7 (not running)',
    ]);
    t.same(describeTicketStatus(cluster), ['* t1: granted [standby]']);
    t.end();
  },
);
