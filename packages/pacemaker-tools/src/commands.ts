/** All commands, by the name under which they are invoked. */
import { crmAttribute } from './commands/crm-attribute.ts';
import { crmMaster } from './commands/crm-master.ts';
import { attrdUpdater } from './commands/attrd-updater.ts';
import { crmNode } from './commands/crm-node.ts';
import { crmFailcount } from './commands/crm-failcount.ts';
import { crmStandby } from './commands/crm-standby.ts';
import { crmTicket } from './commands/crm-ticket.ts';
import { crmadmin } from './commands/crmadmin.ts';
import { pacemakerd } from './commands/pacemakerd.ts';
import { crmMon } from './commands/crm-mon.ts';
import { crmResource } from './commands/crm-resource.ts';
import { crmSimulate } from './commands/crm-simulate.ts';
import { cibadmin } from './commands/cibadmin.ts';
import { crmDiff } from './commands/crm-diff.ts';
import { crmShadow } from './commands/crm-shadow.ts';
import { crmVerify } from './commands/crm-verify.ts';
import { stonithAdmin } from './commands/stonith-admin.ts';
import { corosyncQuorumtool } from './commands/corosync-quorumtool.ts';
import { corosyncCmapctl } from './commands/corosync-cmapctl.ts';
import { corosyncCfgtool } from './commands/corosync-cfgtool.ts';
import { crmRule } from './commands/crm-rule.ts';
import { DAEMON_TOOLS } from './commands/daemon-metadata.ts';
import { iso8601 } from './commands/iso8601.ts';
import { cibsecret } from './commands/cibsecret.ts';
import { crmError } from './commands/crm-error.ts';
import { crmReport } from './commands/crm-report.ts';
import type { Tool } from './tool.ts';

export const TOOLS = {
  crm_attribute: crmAttribute,
  crm_master: crmMaster,
  attrd_updater: attrdUpdater,
  crm_node: crmNode,
  crm_failcount: crmFailcount,
  crm_standby: crmStandby,
  crm_ticket: crmTicket,
  crmadmin,
  pacemakerd,
  crm_mon: crmMon,
  crm_resource: crmResource,
  crm_simulate: crmSimulate,
  cibadmin,
  crm_diff: crmDiff,
  crm_shadow: crmShadow,
  crm_verify: crmVerify,
  stonith_admin: stonithAdmin,
  'corosync-quorumtool': corosyncQuorumtool,
  'corosync-cmapctl': corosyncCmapctl,
  'corosync-cfgtool': corosyncCfgtool,
  crm_rule: crmRule,
  iso8601,
  cibsecret,
  crm_error: crmError,
  crm_report: crmReport,
  ...DAEMON_TOOLS,
} as const satisfies Readonly<Record<string, Tool>>;

export const TOOL_NAMES: readonly string[] = Object.keys(TOOLS);

/** The commands that clients expect in Pacemaker's daemon directory. */
export const DAEMON_TOOL_NAMES: readonly string[] = Object.keys(DAEMON_TOOLS);
