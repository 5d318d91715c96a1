/** The request and the report of a fence agent test, which pass between `crm` and the test's process. */
import type { Result } from '@holdfast/base';
import type { StandaloneFenceEnd } from '@holdfast/runners';
import type { AgentTestReport, CheckResult } from '../conformance/protocol.ts';

export type FenceParameters = Readonly<Record<string, string>>;

export type FenceTestRequest = {
  /** `stonith:NAME`, `stonith:PATH` or a path. */
  readonly file: string;
  /** The root directory under which installed agents are searched. */
  readonly root: string;
  readonly parameters: FenceParameters;
  /** `KIND[:MODEL]` or the path of a device module. If undefined, the agent's name selects the device. */
  readonly device: string | undefined;
  /** Whether to switch the device in `parameters`. The caller must have the user's confirmation. */
  readonly isRealDevice: boolean;
  /** The time limit of each call. */
  readonly timeoutMs: number;
};

/** A call that reported a running machine as off or rebooted. */
export type FalseOff = {
  readonly check: string;
  readonly action: string;
  readonly exitCode: number;
  /** False if the device itself reported "off", in which case the agent is not at fault. */
  readonly detectable: boolean;
  readonly output: string;
};

export type FenceCheck = CheckResult & { readonly falseOffs: readonly FalseOff[] };

export type FenceTestReport = Omit<AgentTestReport, 'checks'> & {
  /** The simulated device, `real`, or `none` if the agent controls no power device. */
  readonly device: string;
  /** Whether the agent ran in a network namespace with only a loopback interface. */
  readonly isolated: boolean;
  /** The time limit of each call. */
  readonly timeoutMs: number;
  readonly checks: readonly FenceCheck[];
  readonly falseOffs: readonly FalseOff[];
};

export type FenceTestProgress =
  | { readonly kind: 'progress'; readonly text: string }
  | { readonly kind: 'check'; readonly check: FenceCheck };

export type FenceTestMessage =
  | FenceTestProgress
  | { readonly kind: 'end'; readonly result: Result<FenceTestReport, string> };

export type FenceTestJob = FenceTestRequest & { readonly isIsolated: boolean };

/** Runs the agent once. A call with `mustFinish` is not canceled when the test is interrupted. */
export type CallFenceAgent = (
  given: FenceParameters,
  mustFinish?: boolean,
) => Promise<StandaloneFenceEnd>;
