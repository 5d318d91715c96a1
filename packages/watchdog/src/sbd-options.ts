/** Translates SBD_OPTS, the extra command-line options of sbd(8), into the equivalent settings. */

export type SbdOptions = {
  /** Settings by their name in the file. They take precedence over the file, as in sbd. */
  readonly settings: readonly { readonly name: string; readonly value: string }[];
  /** Disks given with -d, which are monitored in addition to SBD_DEVICE. */
  readonly disks: readonly string[];
  /** Options that have no effect, as written. */
  readonly ignored: readonly string[];
};

const TAKES_ARGUMENT = 'dnwpsrtCFIS12345';

const SETTING_OF_OPTION: Readonly<Record<string, string>> = {
  w: 'SBD_WATCHDOG_DEV',
  S: 'SBD_STARTMODE',
  r: 'SBD_TIMEOUT_ACTION',
  '1': 'SBD_WATCHDOG_TIMEOUT',
};

/** Options that enable a feature if given once and disable it if given twice. */
const SETTING_OF_TOGGLE: Readonly<Record<string, string>> = {
  W: 'SBD_WATCHDOG',
  P: 'SBD_PACEMAKER',
};

const START_MODES: Readonly<Record<string, string>> = { '0': 'always', '1': 'clean' };

type Option = { readonly letter: string; readonly value: string; readonly written: string };

export function readSbdOptions(text: string): SbdOptions {
  const options = splitOptions(text.split(/\s+/).filter((word) => word !== ''));
  const named = options.flatMap(({ letter, value }) => {
    const name = SETTING_OF_OPTION[letter];
    if (name === undefined) return [];
    return [{ name, value: letter === 'S' ? (START_MODES[value] ?? value) : value }];
  });
  const toggled = Object.entries(SETTING_OF_TOGGLE).flatMap(([toggle, name]) => {
    const count = options.filter(({ letter }) => letter === toggle).length;
    return count === 0 ? [] : [{ name, value: count % 2 === 1 ? 'yes' : 'no' }];
  });
  const isUsed = ({ letter }: Option): boolean =>
    letter === 'd' || letter in SETTING_OF_OPTION || letter in SETTING_OF_TOGGLE;
  return {
    settings: [...named, ...toggled],
    disks: options.filter(({ letter }) => letter === 'd').map(({ value }) => value),
    ignored: options.filter((option) => !isUsed(option)).map(({ written }) => written),
  };
}

/**
 * Splits arguments into options as getopt does, accepting `-WP`, `-S1` and `-S 1`. An argument that is not an option
 * is returned without an option letter.
 */
function splitOptions(words: readonly string[]): readonly Option[] {
  const options: Option[] = [];
  for (let index = 0; index < words.length; index += 1) {
    const word = words[index] ?? '';
    if (!/^-\w/.test(word)) {
      options.push({ letter: '', value: '', written: word });
      continue;
    }
    for (let at = 1; at < word.length; at += 1) {
      const letter = word.charAt(at);
      if (!TAKES_ARGUMENT.includes(letter)) {
        options.push({ letter, value: '', written: `-${letter}` });
        continue;
      }
      if (at + 1 === word.length) index += 1;
      const value = at + 1 === word.length ? (words[index] ?? '') : word.slice(at + 1);
      options.push({ letter: value === '' ? '' : letter, value, written: `-${letter} ${value}` });
      break;
    }
  }
  return options;
}
