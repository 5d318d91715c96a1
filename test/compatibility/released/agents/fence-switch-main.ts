#!/usr/bin/env node
/** The switch as a fence executable. */
import { runFenceAgent } from '@holdfast/agent/process';
import { fenceSwitch } from './fence-switch.ts';

process.exitCode = await runFenceAgent(fenceSwitch);
