/** The questions that a setup has gained must not hold up a script for an earlier release. */
import type { HostAddress, SetupQuestion } from '@holdfast/bootstrap';
import t, { type Test } from 'tap';
import { chooseLinks } from '#src/commands/cluster/setup/join/shared-networks.js';
import { askSetupQuestions } from '#src/core/questions/questions.js';
import { shellFor } from '../../../support/crm.js';

/** Types the lines, and then nothing. A prompt without a time limit counts as canceled, and every limit ends at once. */
async function terminal(t: Test, ...lines: string[]) {
  const realTimeout = setTimeout;
  t.capture(globalThis, 'setTimeout', (run: () => void) => realTimeout(run, 0));
  const { place } = await shellFor({ path: '' }, false, '/', {
    ask: () => Promise.resolve(lines.shift()),
  });
  return place.shell;
}

const QUESTIONS: readonly SetupQuestion[] = [
  { option: 'address', text: 'Address' },
  { option: 'check', text: 'Check', proposal: 'none' },
  { option: 'name', text: 'Name', proposal: 'shop', isSettled: true },
];

for (const [name, given, lines, expected] of [
  ['expires', { address: 'a' }, [], { ok: true, value: { check: 'none', name: 'shop' } }],
  ['can be answered', { address: 'a' }, ['80'], { ok: true, value: { check: '80' } }],
  ['waits for a user who has answered before', {}, ['a'], { ok: false }],
] as const)
  void t.test(`the question about a check ${name}`, async (t) => {
    t.has(await askSetupQuestions(await terminal(t, ...lines), () => QUESTIONS, given), expected);
  });

const cable = (last: number): HostAddress => ({
  name: 'eth1',
  address: `10.79.0.${last}`,
  cidr: `10.79.0.${last}/24`,
});

for (const [lines, added, offered] of [
  [[], 0, 1],
  [[''], 1, 0],
  [['what', 'n'], 0, 0],
] as const)
  void t.test(`a further link, with the answers ${JSON.stringify(lines)}`, async (t) => {
    const cluster = { node: 'haone', nodes: [{}], networks: [cable(1)] };
    const host = { addresses: [cable(2)], links: ['10.78.0.2'], isExplicit: false };
    const choice = await chooseLinks(await terminal(t, ...lines), cluster as never, host);
    t.same(choice.ok && [choice.value.added.length, choice.value.offered.length], [added, offered]);
  });
