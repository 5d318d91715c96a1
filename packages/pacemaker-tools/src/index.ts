export type {
  AgentValidation,
  ToolCall,
  ToolCib,
  ToolRequest,
  ToolRequestName,
  ToolRequests,
  ToolResult,
  ToolSteps,
} from './call.ts';
export { DAEMON_TOOL_NAMES, TOOL_NAMES } from './commands.ts';
export { CRM_EXIT } from './exit-codes.ts';
export { type CrmMonFacts, type CrmMonView, liveCrmMonFacts } from './monitor/facts.ts';
export { crmMonPage } from './monitor/html.ts';
export { type CrmMonSectionChange, crmMonShownSections } from './monitor/sections.ts';
export { crmMonText, type CrmMonTextSection, crmMonTextSections } from './monitor/text.ts';
export { crmMonXmlDocument } from './monitor/xml.ts';
export { isTool, planToolCall, runTool, toolTimeoutResult } from './run-tool.ts';
export { awaitIdleCluster } from './resource/idle.ts';
export { awaitCleanupProbes } from './resource/probes.ts';
export { crmMonShownAttributes } from './monitor/attributes.ts';
export { OPTION_LISTS } from './option-metadata.ts';
export { actingCibUser } from './cib/acting-user.ts';
