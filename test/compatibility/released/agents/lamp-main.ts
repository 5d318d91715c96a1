#!/usr/bin/env node
/** The lamp as an OCF executable. */
import { runAgent } from '@holdfast/agent/process';
import { lamp } from './lamp.ts';

process.exitCode = await runAgent(lamp);
