export { newAgentTest, stepAgentTest, type AgentTestState } from './machine.ts';
export type {
  AgentCheckResult,
  AgentTestCall,
  AgentTestCallEnd,
  AgentTestEffect,
  AgentTestInput,
  AgentTestProcess,
  AgentTestReport,
  AgentTestObservation,
  AgentTestSubject,
  AgentTrial,
  AgentTrialRequest,
  AgentTrialResult,
  TestedResource,
} from './protocol.ts';
export { agentTestReportText, agentCheckText } from './report.ts';
