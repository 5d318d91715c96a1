/** Tests that the agent of a promotable clone gets the same environment variable names as under Pacemaker 2.1.5. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { type OneNode, primitive, withOwnNode } from './node.ts';
import type { AgentCall } from './recording-agent.ts';

const RECORDED = 'runtime';
/** Pacemaker 2.1.5 sets this variable only by accident. */
const NOT_OURS = 'OCF_OUTPUT_FORMAT';

function recordedNames(file: string): readonly string[] {
  const lines = readFileSync(join(GOLDEN, RECORDED, file), 'utf8')
    .trim()
    .split('\n');
  const names = lines.map((line) => line.split('=', 1)[0] ?? '');
  return names.filter((name) => name.startsWith('OCF_') && name !== NOT_OURS).sort();
}

function namesOf(call: AgentCall | undefined): readonly string[] {
  const names = Object.keys(call?.env ?? {});
  return names.filter((name) => name.startsWith('OCF_')).sort();
}

type Wanted = (call: AgentCall) => boolean;

function told(name: string): Wanted {
  return ({ env }) => env['OCF_RESKEY_CRM_meta_notify_operation'] === name;
}

async function runPromotableClone({ client, configure, result, calls }: OneNode): Promise<void> {
  const meta = ['promotable', 'notify'].map(
    (name) => `<nvpair id="sc-${name}" name="${name}" value="true"/>`,
  );
  const op = { name: 'monitor', interval: '11s', role: 'Promoted' };
  const inside = primitive('s', { promscore: '5' }, { ops: [[op]] });
  const set = `<meta_attributes id="sc-meta">${meta.join('')}</meta_attributes>`;
  await configure('sc', `<clone id="sc">${set}${inside}</clone>`);
  await result('s', 'last_0', 'start');
  const score = { name: 'master-s', value: '5', lifetime: 'reboot', user: 'test' } as const;
  await client.call('node.attribute', { node: 'haone', ...score });
  await eventuallyValue(
    'the resource is promoted',
    () => calls('s', 'notify'),
    (seen) => seen.some(told('promote')),
  );
  await eventuallyValue(
    'it was promoted',
    () => calls('s', 'promote'),
    (seen) => seen.length > 0,
  );
}

void t.test('the environment has exactly the recorded variable names', (t) =>
  withOwnNode(async (node) => {
    await runPromotableClone(node);
    const find = (action: string, isWanted: Wanted = () => true): readonly string[] =>
      namesOf(node.calls('s', action).find(isWanted));
    t.same(find('monitor'), recordedNames('env-monitor-s.txt'), 'probe');
    t.same(find('start'), recordedNames('env-start-s.txt'), 'start');
    t.same(find('notify', told('start')), recordedNames('env-notify-s.txt'), 'notify');
    t.same(find('promote'), recordedNames('env-promote-s.txt'), 'promote');
  }),
);
