/** Compares the treatment of published definitions with the expectations that accompany them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { casesPath } from '@holdfast/base/test/third-party.js';
import t from 'tap';
import { guestCautions, guestRefusals } from '#src/index.js';
import { parsed } from './support.ts';

type Expectation = {
  readonly right: string;
  readonly writableDisks: number;
  readonly mustBeReplicated: readonly string[];
};

void t.test('published guests', { skip: missing({ cases: ['workloads'] }) }, (t) => {
  const read = (name: string): string => readFileSync(join(casesPath('workloads'), name), 'utf8');
  const all = JSON.parse(read('expectations.json')) as Readonly<Record<string, Expectation>>;
  const samples = Object.entries(all).filter(([name]) => name.endsWith('.xml'));
  t.not(samples.length, 0);
  for (const [name, { right, writableDisks, mustBeReplicated }] of samples) {
    const domain = parsed(read(name));
    const objections = [...guestRefusals(domain), ...guestCautions(domain)];
    const state = [domain.nvram && 'UEFI variables', domain.tpmDirectory && 'TPM'].filter(Boolean);
    t.same(
      [objections.length === 0, domain.disks.length, state],
      [right.startsWith('accept'), writableDisks, mustBeReplicated],
      name,
    );
  }
  t.end();
});
