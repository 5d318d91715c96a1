export type { CheckFault } from './agents/check-faults.ts';
export type { AgentFault } from './agents/faults.ts';
export type { AgentModel, AgentRun } from './agents/model.ts';
export { serviceModel } from './agents/service-model.ts';
export type { ArbitratorClient, HeuristicsResult } from './arbitrator/arbitrator.ts';
export { type OwnershipLimit, ownershipLimits, watchOwnership } from './checks/ownership.ts';
export { Alarm } from './core/alarm.ts';
export { Context, type Violation } from './core/context.ts';
export { EventQueue } from './core/event-queue.ts';
export type { DaemonEnd, PowerOffCause, WorldEvent, WorldEventKind } from './core/events.ts';
export type { HistoryEvent } from './core/history.ts';
export { between, drawFrom, pick, randomStream } from './core/random.ts';
export {
  CLIENT_GATEWAYS,
  CLIENT_STACKS,
  type ClientLayout,
  type PortFault,
} from './hardware/client-network.ts';
export {
  DEVICE_BEHAVIORS,
  type DeviceBehavior,
  type DeviceBehaviorName,
  type ModelReply,
} from './hardware/devices.ts';
export { GOOD_PATH, type PathQuality } from './hardware/network.ts';
export type { Daemon } from './host/daemon.ts';
export { StatusReader } from './host/status-reader.ts';
export { CHECK_REPORT } from './host/service-checks.ts';
export type { Host } from './host/host.ts';
export { type SimulatedRelease, withRelease } from './releases.ts';
export type { DaemonSettings, HostSpec, Level, Range, SbdSpec, Timing, WorldSpec } from './spec.ts';
export {
  ARBITRATOR,
  type ElementKind,
  type Plug,
  type Route,
  type Wiring,
  type WiringElement,
} from './wiring.ts';
export { createWorld, type World } from './world.ts';
export { neighborPort } from './hardware/neighbors.ts';
export { isFencingMessage } from './sbd/disks.ts';
