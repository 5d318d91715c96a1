/** Runs `holdfast lab`, which simulates power devices and starts the machines that they supply. */
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { programPath } from '@holdfast/base/test/programs.js';
import { askLabControl } from '@holdfast/lab';
import { stopProcess } from './processes.ts';

const REQUEST_TIMEOUT_MS = 20_000;

export type PowerLab = {
  /** Sends a request to the control socket. Rejects while the lab is starting. */
  readonly request: (request: Parameters<typeof askLabControl>[1]) => Promise<unknown>;
  /** Stops the lab, which powers off its machines. */
  readonly stop: () => Promise<void>;
};

/** Starts the lab with its files in `directory`. `enter` is the command prefix for its network namespace. */
export function startPowerLab(
  directory: string,
  enter: readonly string[],
  scenario: object,
): PowerLab {
  const file = join(directory, 'lab.json');
  writeFileSync(file, JSON.stringify({ ...scenario, folder: 'lab' }));
  const [program, ...args] = [
    ...enter,
    process.execPath,
    programPath('lab'),
    file,
    '--ends-with-parent',
  ];
  const lab = spawn(program, args, { stdio: ['pipe', 'ignore', 'inherit'] });
  const control = join(directory, 'lab/control.sock');
  return {
    request: (request) => askLabControl(control, request, REQUEST_TIMEOUT_MS),
    stop: async () => {
      lab.stdin.end();
      await stopProcess(lab);
    },
  };
}
