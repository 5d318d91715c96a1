/**
 * Records typed commands for the configuration history. Secrets are masked, because other users can read the history.
 */
import { isSecretName, maskSecretsInText, redactSecretValues, SECRET_MASK } from '@holdfast/base';
import { cibSecretValues, everyElement, maskCibQuotations, type XmlElement } from '@holdfast/cib';
import { fetchPrivateNames } from './private-parameters.ts';
import type { CrmShell } from '../shell.ts';

/** Commands whose arguments are omitted because they are XML or a shell command and may therefore contain anything. */
const OPAQUE = /^(xml|filter)$/;

export function describeTypedCommand(level: string, words: readonly string[]): string {
  const [name = '', ...rest] = words;
  const shown = OPAQUE.test(name) ? ['…'] : rest.map(maskTypedWord);
  // In `resource secret RESOURCE set PARAMETER VALUE`, the value is secret whatever the parameter's name.
  if (level === 'resource' && name === 'secret') shown.fill(SECRET_MASK, 3);
  return [level, name, ...shown.map(quoteBlanks)].filter((word) => word !== '').join(' ');
}

function quoteBlanks(word: string): string {
  return /\s/.test(word) ? `'${word}'` : word;
}

/** Masks `passwd=x`, `set passwd x`, and URLs, which may be webhooks. */
function maskTypedWord(word: string, at: number, words: readonly string[]): string {
  const [, name] = /^([^=]+)=/.exec(word) ?? [];
  if (name !== undefined && isSecretName(name)) return `${name}=${SECRET_MASK}`;
  const isValue = name === undefined && at > 0 && isSecretName(words[at - 1] ?? '');
  return isValue || word.includes('://') ? SECRET_MASK : maskSecretsInText(word);
}

/**
 * Records the current command if it changed the draft, so that the commit can be described later. Call this after each
 * command.
 */
export function rememberDraftCommand(shell: CrmShell, before: unknown): void {
  const { draft } = shell;
  if (draft !== undefined && draft.cib !== draft.before && draft.cib !== before)
    shell.draftCommands.push(shell.typed);
}

/** Returns the commands that produced `cib`, without the values of private parameters. */
export async function typedWordsOfChange(shell: CrmShell, cib: XmlElement): Promise<string> {
  const { draftCommands, typed } = shell;
  const text = maskCibQuotations(
    cib,
    draftCommands.length === 0 ? typed : draftCommands.join('; '),
  );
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
