/** What was typed, for the history of the configuration, which others read: without secrets. */
import { isSecretName, maskSecretsInText, redactSecretValues, SECRET_MASK } from '@holdfast/base';
import { cibSecretValues, everyElement, type XmlElement } from '@holdfast/cib';
import { fetchPrivateNames } from './private-parameters.ts';
import type { CrmShell } from './shell.ts';

/** Programs and XML may hold anything. */
const OPAQUE = /^(xml|filter)$/;

export function describeTypedCommand(level: string, words: readonly string[]): string {
  const [name = '', ...rest] = words;
  const shown = OPAQUE.test(name) ? ['…'] : rest.map(maskTypedWord);
  // `resource secret RESOURCE set PARAMETER VALUE`: a secret, whatever the parameter is called.
  if (level === 'resource' && name === 'secret') shown.fill(SECRET_MASK, 3);
  return [level, name, ...shown.map(quoteBlanks)].filter((word) => word !== '').join(' ');
}

function quoteBlanks(word: string): string {
  return /\s/.test(word) ? `'${word}'` : word;
}

/** `passwd=x`, `set passwd x`, and addresses, which may be those of webhooks. */
function maskTypedWord(word: string, at: number, words: readonly string[]): string {
  const [, name] = /^([^=]+)=/.exec(word) ?? [];
  if (name !== undefined && isSecretName(name)) return `${name}=${SECRET_MASK}`;
  const isValue = name === undefined && at > 0 && isSecretName(words[at - 1] ?? '');
  return isValue || word.includes('://') ? SECRET_MASK : maskSecretsInText(word);
}

/** To be called after each command: those that changed the draft tell what a commit is about. */
export function rememberDraftCommand(shell: CrmShell, before: unknown): void {
  const { draft } = shell;
  if (draft !== undefined && draft.cib !== draft.before && draft.cib !== before)
    shell.draftCommands.push(shell.typed);
}

/** Returns the commands that produced `cib`, without the values of private parameters. */
export async function typedWordsOfChange(shell: CrmShell, cib: XmlElement): Promise<string> {
  const { draftCommands, typed } = shell;
  const text = draftCommands.length === 0 ? typed : draftCommands.join('; ');
  const words = new Set(text.split(/[\s=.']+/));
  const privateNames = await fetchPrivateNames(shell, [cib], {
    isRelevant: (name) => words.has(name),
  });
  if (!privateNames.some((name) => words.has(name))) return text;
  const values = [...everyElement(cib)]
    .filter(({ attributes }) => privateNames.includes(attributes['name'] ?? ''))
    .flatMap((pair) => cibSecretValues(pair, privateNames));
  return maskSecretsInText(redactSecretValues(text, values), privateNames);
}
