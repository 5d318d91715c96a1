/**
 * Fuzzes the real shell with scripts that have one mutated line. A script must be committed either completely or not
 * at all.
 */
import type { Prng } from '@holdfast/base';
import { emptyCib, type XmlElement } from '@holdfast/cib';
import { everyCrmObject, shellNormalForm } from '@holdfast/crm-language';
import { discardDraft } from '#src/core/draft/draft.js';
import { configureLevel } from '#src/commands/configure/level.js';
import { runScript } from '#src/core/run.js';
import { type InProcess, shellFor } from '../support/crm.js';
import { type FakeDaemon, fakeDaemon } from '../support/fake-daemon.js';
import { mutateText } from './mutate.js';
import { SHELL_LINES } from './sound-input.js';
import { isSentence, SOUND_CIB, type Strangeness } from './texts.js';

const SOUND_OBJECTS = everyCrmObject(SOUND_CIB).map((object) => ({
  id: object.attributes['uname'] ?? object.attributes['id'] ?? object.name,
  form: shellNormalForm(object),
}));

/** Matches lines that add to an existing object instead of creating one. */
const SETS = /property|_defaults|fencing.topology|cib-bootstrap-options/;

export type ScriptPlace = {
  readonly run: (dice: Prng) => Promise<Strangeness>;
  readonly close: () => Promise<void>;
};

export async function openScriptPlace(): Promise<ScriptPlace> {
  const closing: (() => unknown)[] = [];
  const daemon = await fakeDaemon({ teardown: (close) => void closing.push(close) }, emptyCib());
  const shell = await shellFor(daemon);
  return {
    run: (dice) => tryScript(daemon, shell, dice),
    close: async () => {
      shell.place.shell.client?.close();
      for (const close of closing) await close();
    },
  };
}

async function tryScript(
  daemon: FakeDaemon,
  { place, said }: InProcess,
  dice: Prng,
): Promise<Strangeness> {
  const { text, line, before, after } = mutateText(SHELL_LINES.join('\n'), dice);
  const start = emptyCib();
  daemon.cib = start;
  discardDraft(place.shell);
  Object.assign(said, { out: '', err: '' });
  const level = configureLevel;
  const code = await runScript(place, text, level);
  place.isOver = false;
  const strange =
    code === 0
      ? missingObjects(daemon.cib, before, after)
      : [
          ...(daemon.cib === start ? [] : ['a part was committed']),
          ...(isPlaced(said.err, line, [before, after]) ? [] : [`it says: ${said.err}`]),
        ];
  return strange.map((what) => `line ${line}: ${after}: ${what}`);
}

/** Reports objects from other lines that have changed, unless the mutated line names them. */
function missingObjects(cib: XmlElement, before: string, after: string): Strangeness {
  const found = new Set(everyCrmObject(cib).map(shellNormalForm));
  const named = new Set(`${before} ${after}`.split(/[^\p{L}\p{N}._-]+/u));
  return SOUND_OBJECTS.filter(
    ({ id, form }) => !found.has(form) && !named.has(id) && !SETS.test(before + after),
  ).map(({ id }) => `${id} is another object now`);
}

/**
 * Checks that every error names a line, and that the first error names the mutated line or an ID that this line
 * defines. Another line can fail because such an ID is now missing or duplicated.
 */
function isPlaced(said: string, line: number, forms: readonly string[]): boolean {
  const errors = said.split('\n').filter((each) => /^ERROR: (?!nothing was committed)/.test(each));
  const [first = ''] = errors;
  const named = new Set(first.split(/[^\w-]+/));
  return (
    errors.every((each) => isSentence(each) && /^ERROR: line \d+: /.test(each)) &&
    (first.startsWith(`ERROR: line ${line}: `) ||
      forms.flatMap(idsMadeBy).some((id) => named.has(id)))
  );
}

/** Returns the ID of the object, and those of the sets in it that other lines can reference: `$id=o`, `$n:fake=1`. */
function idsMadeBy(line: string): readonly string[] {
  const made = line.matchAll(/^\w+ (?:\d+: )?([\w-]+)|(?:\$(?:id=)?|\bid="?)([\w-]+)/g);
  return Array.from(made, ([, object, set]) => object ?? set ?? '');
}
