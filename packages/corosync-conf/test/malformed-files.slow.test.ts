/** Tests that the parser handles randomly corrupted files without crashing or hanging. */
import t from 'tap';
import { type Prng, prng } from '@holdfast/base';
import {
  compareConf,
  describeConfFault,
  confSectionDigests,
  getConfValues,
  parseCorosyncConf,
  setConfValue,
} from '@holdfast/corosync-conf';
import { SEED } from './support/conf.ts';

const COUNT = 5000;
const SCRAPS = [
  '{',
  '}',
  ':',
  '\n',
  '\r\n',
  '#',
  '0',
  '-1',
  '4294967296',
  'node {',
  'totem {',
  '\u0000',
  'é',
  ' ',
  '\t',
  '__proto__: 1',
  'constructor {',
  'quorum_votes: 300',
];

function mutate(text: string, dice: Prng): string {
  let mutated = text;
  for (let count = 1 + dice.below(6); count > 0; count -= 1) {
    const at = dice.below(mutated.length + 1);
    const length = dice.below(12);
    const scrap = dice.chance(1, 3) ? '' : (SCRAPS[dice.below(SCRAPS.length)] ?? '');
    mutated = mutated.slice(0, at) + scrap + mutated.slice(at + length);
  }
  return mutated;
}

void t.test(
  'every corrupted file is accepted, or rejected with a line number and a message',
  (t) => {
    const dice = prng(4711);
    const base = parseCorosyncConf(SEED, 'c');
    let accepted = 0;
    for (let count = 0; count < COUNT; count += 1) {
      const text = mutate(SEED, dice);
      const result = parseCorosyncConf(text, 'c');
      const said = result.ok ? result.value.warnings : result.fault;
      const lines = text.split('\n').length;
      const isSaid = said.every(
        (one) => one.line >= 1 && one.line <= lines && describeConfFault(one).length > 8,
      );
      if (!isSaid || (!result.ok && said.length === 0)) t.fail(JSON.stringify(text));
      if (result.ok && base.ok) {
        accepted += 1;
        compareConf(base.value, result.value);
        confSectionDigests(result.value);
      }
    }
    t.ok(accepted > COUNT / 20 && accepted < COUNT, `${accepted} of ${COUNT} were still valid`);
    t.end();
  },
);

void t.test('setting a value in a corrupted file either fails or can be read back', (t) => {
  const dice = prng(1204);
  let set = 0;
  for (let count = 0; count < COUNT; count += 1) {
    const text = mutate(SEED, dice);
    const edited = setConfValue(text, 'totem.join', '77', undefined);
    if (!edited.ok) continue;
    set += 1;
    const values = getConfValues(edited.value.text, 'totem.join');
    if (!values.ok || values.value.at(-1) !== '77') t.fail(JSON.stringify(text));
  }
  t.ok(set > COUNT / 20, `${set} of ${COUNT} could be changed`);
  t.end();
});
