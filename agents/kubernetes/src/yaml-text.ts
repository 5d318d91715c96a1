/** Parses YAML. This module is loaded on demand, because every daemon loads the agent and few need the parser. */
import { errorMessage, fail, ok, type Result } from '@holdfast/agent';
import { parseDocument } from 'yaml';

/** The fault does not quote the text, which may contain a key. */
export function parseYaml(text: string): Result<unknown, string> {
  const document = parseDocument(text, { merge: true, logLevel: 'error' });
  const [error] = document.errors;
  if (error !== undefined) {
    const problem = error.code.toLowerCase().replaceAll('_', ' ');
    return fail(`invalid YAML in line ${error.linePos?.[0].line ?? 1} (${problem})`);
  }
  try {
    return ok(document.toJS());
  } catch (cause) {
    return fail(`invalid YAML: ${errorMessage(cause)}`);
  }
}
