/**
 * Runs a fence executable once for each plug of a list. Several SNMP agents of fence-agents 4.12 accept a list, but
 * switch and query only its first plug, and so report a running node as off.
 */
import { timerDelayMs } from '@holdfast/base';
import { type FenceDevice, isSentPerPlug, splitPlugs } from '@holdfast/fencing';
import { type AgentRun, ENDED_AGENT_RUN } from '../types.ts';
import { DONE, FAILED, OFF } from './exit-codes.ts';

const PLUG_PARAMETERS = ['plug', 'port'];

type Input = Readonly<Record<string, string>>;
type OnEnd = (code: number, output: string) => void;

/** Returns the input of each call. */
export function inputsPerPlug(device: FenceDevice): readonly Input[] {
  const given = device.parameters;
  if (!isSentPerPlug(device, given['action'] ?? '')) return [given];
  const list = given['plug'] ?? given['port'] ?? '';
  const names = PLUG_PARAMETERS.filter((name) => given[name] === list);
  const plugs = splitPlugs(device, list).map((plug) => plug.trim());
  if (plugs.length < 2 || plugs.includes('')) return [given];
  return plugs.map((plug) => ({
    ...given,
    ...Object.fromEntries(names.map((name) => [name, plug])),
  }));
}

/**
 * Makes the calls in turn, because many devices allow only one login. The result is "off" or success only if it is so
 * for every plug. One supply is enough to start a node, so "on" continues after a failure, and gives each plug only
 * its share of `timeoutMs`.
 */
export function runInTurn(
  inputs: readonly Input[],
  timeoutMs: number,
  start: (given: Input, onEnd: OnEnd) => AgentRun,
  onEnd: OnEnd,
): AgentRun {
  let running = ENDED_AGENT_RUN;
  let isKilled = false;
  let decisive: Parameters<OnEnd> | undefined;
  let timer: NodeJS.Timeout | undefined;
  const begin = (index: number): void => {
    const given = inputs[index] ?? {};
    const isLast = index + 1 === inputs.length;
    const isOn = given['action'] === 'on';
    if (isOn && !isLast && timeoutMs > 0)
      timer = setTimeout(
        () => {
          running.kill();
        },
        timerDelayMs(timeoutMs / inputs.length),
      );
    running = start(given, (code, output) => {
      clearTimeout(timer);
      if (code !== (given['action'] === 'status' ? OFF : DONE)) decisive ??= [code, output];
      if (isLast || (decisive !== undefined && !isOn)) onEnd(...(decisive ?? [code, output]));
      else if (isKilled) onEnd(FAILED, 'the fence agent was killed');
      else begin(index + 1);
    });
  };
  begin(0);
  return {
    kill: (isAlone) => {
      isKilled = true;
      running.kill(isAlone);
    },
  };
}
