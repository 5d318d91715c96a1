/** Compares what a fence agent receives with a recording made under Pacemaker by pacemaker-fencer/record.sh. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeName } from '@holdfast/base';
import { fenceDeviceParametersFor } from '@holdfast/fencing';
import t from 'tap';
import { harness, PROJECT } from './support.ts';

const DIRECTORY = join(PROJECT, 'packages/runners/test/pacemaker-fencer');
/** Settings of Pacemaker's own logging and of its link to sbd. */
const NOT_PASSED = /^((HA|PCMK)_(debug|logfile|logfacility|watchdog)|OCF_OUTPUT_FORMAT|LANG)$/;

function variables(text = ''): Record<string, string> {
  const pairs = text.split(' ').map((pair) => pair.split('=', 2) as [string, string]);
  return Object.fromEntries(pairs.filter(([name]) => !NOT_PASSED.test(name)));
}

function readRuns(path: string) {
  return readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map((line) => {
      const [agent = '', args, input, env] = line.split('|');
      return { agent, args, input: variables(input), env: variables(env) };
    });
}

void t.test(
  'a fence agent receives the arguments, input and environment that Pacemaker gives it',
  async (t) => {
    const recorded = readRuns(join(DIRECTORY, 'runs.txt')).filter(
      ({ env }) => env['PCMK_service'] === 'pacemaker-fenced',
    );
    t.equal(recorded.length, 18, 'six actions of three agents');
    const script = `RECORD=$HOLDFAST_ROOT/record\n${readFileSync(join(DIRECTORY, 'fence_record'), 'utf8')}`;
    const h = harness({ fence: Object.fromEntries(recorded.map(({ agent }) => [agent, script])) });
    t.teardown(h.close);
    const parameters = { ip: '127.0.0.1', pcmk_host_map: 'hatwo:3' };
    const target = nodeName('hatwo');
    for (const { agent, args, input, env } of recorded) {
      const { action = '' } = input;
      const hasTarget = 'nodename' in input;
      const given = fenceDeviceParametersFor(
        { id: 'pdu', agent, parameters },
        hasTarget ? target : undefined,
      );
      if (action === 'metadata') await h.runners.metadata(`stonith:${agent}`);
      else if (action === 'monitor') await h.run(h.op(`stonith:${agent}`, 'start', { parameters }));
      else await h.fence({ agent, action, target, ...given });
      const ours = readRuns(join(h.root, 'record')).at(-1);
      t.has(ours, { agent, args, env }, `${agent} ${action}`);
      // Agents that were written for Holdfast rely on `plug`, even without declaring it.
      t.same(ours?.input, { ...input, ...(hasTarget && { plug: '3' }) });
    }
  },
);
