export type { AgentTestReport } from './conformance/protocol.ts';
export { agentCheckText, agentTestReportText } from './conformance/report.ts';
export { createAgentProject } from './project.ts';
export { testAgent, type AgentTestOptions } from './tester.ts';
