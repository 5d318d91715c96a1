/** Runs the walkthroughs in docs/internals/architecture.md with the real code in virtual time. */
import { shellFor } from '@holdfast/crm/test/support/crm.js';
import { serveNode } from '@holdfast/daemon/test/support/api.js';
import { agent } from '@holdfast/dummy';
import { readNodeMachine } from '@holdfast/node';
import { ask, boot, cluster, configure, form, pass } from '@holdfast/node/test/support/cluster.js';
import { device, two } from '@holdfast/node/test/support/fencing.js';
import { simulatedPair } from '@holdfast/world/test/support/pair.js';
import type { Test } from 'tap';

/** A scenario calls `begin` at the point where the walkthrough starts. Earlier calls are ignored. */
export type Scenario = (t: Test, begin: () => void) => void | Promise<void>;

export const lostToken: Scenario = (t, begin) => {
  const { haone: first, hatwo: second, runUntil } = simulatedPair();
  const isIdle = (): boolean =>
    first.daemon !== undefined && readNodeMachine(first.daemon.node).activity === 'idle';
  runUntil('web runs on the first node', () => first.services.running().includes('web'));
  runUntil('its monitor is set up', isIdle);
  begin();
  first.powerOff('supply');
  runUntil('web runs on the second node', () => second.services.running().includes('web'));
  t.pass('web runs on the surviving node');
};

export const newPrimitive: Scenario = async (t, begin) => {
  const c = cluster(['a', 'b'], true);
  const [a] = c.hosts;
  if (a === undefined) throw new Error('two hosts');
  for (const host of c.hosts) boot(c, host);
  form(c, c.hosts);
  configure(c, a, `<crm_config/><nodes/><resources>${device('kill')}</resources><constraints/>`);
  const path = await serveNode(t, {
    machine: a.machine,
    request: (request) => ask(c, a, request)(),
    metadata: agent.metadata(),
  });
  const shell = await shellFor({ path });
  begin();
  const words = 'configure primitive web ocf:holdfast:dummy op monitor interval=10s';
  t.equal(await shell.runCommand(...words.split(' ')), 0, shell.said.err);
  t.ok(
    c.hosts.some(({ runs }) => runs.has('web')),
    'web runs',
  );
};

export const failedMonitor: Scenario = (t, begin) => {
  const { c, a } = two();
  t.ok(a.runs.has('web'));
  begin();
  a.runs.delete('web');
  pass(c, 11_000);
  t.ok(a.runs.has('web'), 'web runs again');
};
