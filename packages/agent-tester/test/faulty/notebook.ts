#!/usr/bin/env node
/** A deliberately faulty agent that keeps its state only in memory. */
import { defineAgent, notRunning, success } from '@holdfast/agent';

let isOpen = false;

export const agent = defineAgent({
  name: 'notebook',
  provider: 'example',
  version: '1.0.0',
  shortdesc: 'Notes',
  longdesc: 'Serves notes while somebody wants them.',
  parameters: {},
  actions: {
    start: {
      timeout: '10s',
      run: () => {
        isOpen = true;
        return success;
      },
    },
    stop: {
      timeout: '10s',
      run: () => {
        isOpen = false;
        return success;
      },
    },
    monitor: { timeout: '10s', interval: '10s', run: () => (isOpen ? success : notRunning()) },
  },
});
