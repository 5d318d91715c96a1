/** Tests validation of fence device parameters against the agent's metadata. */
import t from 'tap';
import { parseXml, type XmlElement } from '@holdfast/cib';
import { checkResourceParameters } from '#src/core/draft/parameters.js';
import type { ShellAgentMetadata } from '#src/core/agents.js';

function deviceWith(parameters: Readonly<Record<string, string>>): XmlElement {
  const pairs = Object.entries(parameters)
    .map(([name, value]) => `<nvpair id="i-${name}" name="${name}" value="${value}"/>`)
    .join('');
  const read = parseXml(
    `<primitive id="d" class="stonith" type="x"><instance_attributes id="i">${pairs}</instance_attributes></primitive>`,
  );
  if (!read.ok) throw new Error('the test writes no XML');
  return read.value;
}

function agentWith(name: string, ...actions: readonly string[]): ShellAgentMetadata {
  const delay = { name: 'delay', isRequired: false, type: 'second', fallback: '0' };
  return {
    name: `stonith:${name}`,
    summary: '',
    description: '',
    parameters: [{ ...delay, oldNames: [], description: '', meaning: '', choices: [] }],
    actions: actions.map((action) => ({ name: action })),
  };
}

void t.test('an agent without a status action requires pcmk_trust_exit_code', (t) => {
  const trust = { pcmk_trust_exit_code: 'true' };
  const rows = [
    { agent: agentWith('fence_ovh', 'on', 'off'), given: {}, is: /cannot report .*add pcmk_trust/ },
    { agent: agentWith('fence_ovh', 'on', 'off'), given: trust },
    { agent: agentWith('fence_apc', 'off', 'status'), given: {} },
    { agent: agentWith('fence_apc', 'off', 'status'), given: trust, is: /can report .*remove/ },
    { agent: agentWith('fence_kdump', 'off', 'monitor'), given: {} },
    { agent: agentWith('fence_heuristics_ping', 'off', 'monitor'), given: {} },
    { agent: agentWith('fence_watchdog', 'off', 'monitor'), given: {} },
  ];
  for (const { agent, given, is } of rows) {
    const said = checkResourceParameters(deviceWith(given), agent, false);
    if (is === undefined) t.same(said, [], agent.name);
    else t.match(said, [is], agent.name);
  }
  t.end();
});

void t.test('a time unit is rejected if the agent expects plain seconds', (t) => {
  const delay = { delay: '5s' };
  const said = (name: string): readonly string[] =>
    checkResourceParameters(deviceWith(delay), agentWith(name, 'off', 'status'), false);
  t.same(said('fence_apc'), ['delay="5s": expected a whole number']);
  t.same(said('fence-pdu'), [], "Holdfast's own agents accept units");
  t.end();
});

void t.test('an integer parameter accepts a duration if its default is a duration', (t) => {
  const said = (fallback: string): readonly string[] => {
    const parameter = { name: 'dampen', isRequired: false, type: 'integer', fallback };
    const agent = { ...agentWith('x'), name: 'ocf:pacemaker:ping' };
    const parameters = [{ ...parameter, oldNames: [], description: '', meaning: '', choices: [] }];
    return checkResourceParameters(deviceWith({ dampen: '1s' }), { ...agent, parameters }, false);
  };
  t.same(said('5s'), []);
  t.same(said('5'), ['dampen="1s": expected a whole number']);
  t.end();
});
