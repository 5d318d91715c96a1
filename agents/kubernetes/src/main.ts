#!/usr/bin/env node
/** Entry point that runs the agent as an OCF executable. */
import { runAgent } from '@holdfast/agent/process';
import { agent } from './agent.ts';

process.exitCode = await runAgent(agent);
