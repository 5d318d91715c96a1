/** Parses one line of the configure language into an object. */
import { fail, ok, type Result } from '@holdfast/base';
import { parseAclTarget, parseAclRole, parseAclUser } from './access.ts';
import { parseAlert } from './alerts.ts';
import {
  parseNode,
  parseProperties,
  parseShellXmlObject,
  parseTag,
  parseTopology,
} from './cluster-objects.ts';
import { parseColocation, parseLocation, parseOrder, parseTicket } from './constraints.ts';
import { type WordCursor, wordCursor, suggestShellWord, CommandSyntaxError } from './cursor.ts';
import { explainDash } from './pasted-characters.ts';
import type { ParsedCrmObject } from './parsed.ts';
import { parseBundle, parseClone, parseGroup, parseMonitor, parsePrimitive } from './resources.ts';

const PARSERS: Readonly<Record<string, (place: WordCursor) => ParsedCrmObject>> = {
  primitive: (place) => parsePrimitive(place, false),
  resource: (place) => parsePrimitive(place, false),
  rsc_template: (place) => parsePrimitive(place, true),
  group: parseGroup,
  clone: (place) => parseClone(place, 'clone'),
  ms: (place) => parseClone(place, 'master'),
  master: (place) => parseClone(place, 'master'),
  bundle: parseBundle,
  monitor: parseMonitor,
  location: parseLocation,
  colocation: parseColocation,
  collocation: parseColocation,
  order: parseOrder,
  rsc_ticket: parseTicket,
  property: (place) => parseProperties(place, 'crm_config'),
  rsc_defaults: (place) => parseProperties(place, 'rsc_defaults'),
  op_defaults: (place) => parseProperties(place, 'op_defaults'),
  node: parseNode,
  tag: parseTag,
  fencing_topology: parseTopology,
  alert: parseAlert,
  role: parseAclRole,
  acl_target: (place) => parseAclTarget(place, 'acl_target'),
  acl_group: (place) => parseAclTarget(place, 'acl_group'),
  user: parseAclUser,
  xml: parseShellXmlObject,
};

/** The commands that define an object, for completion and suggestions. */
export const OBJECT_COMMANDS: readonly string[] = Object.keys(PARSERS);

const WITH_SETS: readonly string[] = ['colocation', 'collocation', 'order', 'rsc_ticket'];

/** Separates the brackets of a resource set from the adjacent word, as in `(a b)`. */
function splitBrackets(word: string): readonly string[] {
  return word.split(/^([([])|([)\]])$/).filter(Boolean);
}

/** Parses one object. An error is a single sentence that names the offending word. */
export function parseCrmObject(words: readonly string[]): Result<ParsedCrmObject, string> {
  const command = (words[0] ?? '').toLowerCase();
  const place = wordCursor(WITH_SETS.includes(command) ? words.flatMap(splitBrackets) : words);
  const parser = Object.hasOwn(PARSERS, command) ? PARSERS[command] : undefined;
  if (parser === undefined) {
    // In a file of another kind, the first word can be binary data or span many lines.
    const shown = (words[0] ?? '').replace(/^(.{40}).+/su, '$1…').replace(/\p{Cc}/gu, '?');
    return fail(`unknown object type "${shown}".${suggestShellWord(command, OBJECT_COMMANDS)}`);
  }
  place.at = 1;
  try {
    return ok(parser(place));
  } catch (cause) {
    if (cause instanceof CommandSyntaxError)
      return fail(`${command}: ${cause.message}${explainDash(words)}`);
    throw cause;
  }
}
