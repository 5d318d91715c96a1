/** The fencer's state, and the context of one step. */
import type { CallId, Instant, NodeName, Prng } from '@holdfast/base';
import type { FenceJob } from './job.ts';
import type { FencerCluster, FencerEffect } from './protocol.ts';
import type { FenceDevice, FencingConfig } from '@holdfast/fencing';

/** A run of a fence agent that is not a step of a job. */
export type BackgroundRun = {
  readonly call: CallId;
  readonly startedAt: Instant;
  readonly killAt: Instant;
};

/** A check of whether one device can find a target, without switching the power on or off. */
export type FencerDrill = {
  readonly kind: 'drill';
  readonly id: string;
  readonly target: NodeName;
  readonly device: string;
  readonly startedAt: Instant;
  /** Undefined while the drill is waiting for the device. */
  run: BackgroundRun | undefined;
  /** The check that has started the drill, if no operator has. */
  readonly check?: PathCheck;
  /** Whether to query only the device, and not the target's status. */
  readonly isMonitor?: boolean;
};

/** The periodic drills of one device for one member. */
export type PathCheck = {
  readonly target: NodeName;
  readonly device: FenceDevice;
  dueAt: Instant;
  last: 'good' | 'off' | 'failed';
  /** The number of consecutive earlier drills with the same result. */
  repeats: number;
};

/** The recent results of one device for one target. The record outlives a failed job. */
export type DevicePath = {
  readonly kind: 'path';
  readonly device: string;
  /** Undefined for the monitor of the device's resource. */
  readonly target: NodeName | undefined;
  /** The probe in progress. */
  run: BackgroundRun | undefined;
  nextProbeAt: Instant;
  /** The duration of the fastest successful probe. */
  fastestMs: number | undefined;
  /** The consecutive failed runs, or undefined if the last run got a response. */
  outage: DeviceOutage | undefined;
  /** The time of the first response after the device had been unreachable. */
  returnedAt: Instant | undefined;
  /** The attempts that have had no success although the device responds: "off" commands, or resource cleanups. */
  attempts: number;
  attemptedAt: Instant;
  /** The reason why the last "off" was unsuccessful. */
  lastFailure: string;
};

export type DeviceOutage = {
  readonly since: Instant;
  readonly lastFailedAt: Instant;
  readonly hasProbeFailed: boolean;
  /** The numbers of consecutive timeouts and of consecutive rejected logins. */
  readonly timeouts: number;
  readonly denials: number;
};

/** The stored part of a pending "on". */
export type PowerOnRecord = {
  readonly target: NodeName;
  readonly device: string;
  /** The manual operations that had switched off the target before this record was made. */
  readonly earlierManualOffs: readonly string[];
  /** Whether the target cannot run while this device is off, because it has no other supply. */
  readonly isOnlySupply: boolean;
  /** Set if the target was meant to stay off, so that power is restored only if it turns out to be a member. */
  isOnlyForMember: boolean;
};

/** A device that may have switched off the target, and that has not been seen to be on since. */
export type PendingPowerOn = PowerOnRecord & {
  readonly kind: 'power-on';
  /** The end of the job that sent the "off". Undefined while it runs, and for a record of an earlier daemon. */
  releasedAt: Instant | undefined;
  /** Until this time, an "off" that was not seen to take effect may still do so. */
  unsettledUntil: Instant | undefined;
  step: 'on' | 'status';
  /** Undefined until the first attempt has been scheduled. */
  dueAt: Instant | undefined;
  run: BackgroundRun | undefined;
  failure: string | undefined;
  denials: number;
};

export type BackgroundTask = FencerDrill | DevicePath | PendingPowerOn;

export type FencerState = {
  config: FencingConfig;
  cluster: FencerCluster;
  readonly dice: Prng;
  readonly jobs: Map<NodeName, FenceJob>;
  drills: FencerDrill[];
  checks: readonly PathCheck[];
  paths: DevicePath[];
  powerOns: PendingPowerOn[];
  /** The number of the last `persist-power-on` effect. */
  powerOnRevision: number;
  /**
   * Set from a withdrawal until the next tick, and no "off" is sent meanwhile. Targets are withdrawn one by one, so the
   * device that one job frees must not be used by a job that is about to be withdrawn too.
   */
  withdrawnAt: Instant | undefined;
  lastCall: number;
};

/** The context of one step: the state, the current time and the resulting effects. */
export type StepContext = {
  readonly state: FencerState;
  readonly now: Instant;
  readonly effects: FencerEffect[];
};
