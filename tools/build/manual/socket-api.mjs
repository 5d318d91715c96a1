// Generates the reference of the socket API from its schemas.
import { jsonRpcErrorCode } from '../../../packages/ipc/dist/faults.js';
import { READING_METHODS } from '../../../packages/ipc/dist/reading-methods.js';
import { RPC_METHOD_SCHEMAS } from '../../../packages/ipc/dist/schemas.js';
import { code, escape, page, table } from './markdown.mjs';
import { commentOf, constantNamed, fieldsOf } from './schema-comments.mjs';

/** A shorter note is repeated, because it is quicker to read than a link is to follow. */
const SHORT_NOTE_LENGTH = 50;

const linkTo = (method) => `[${method}](#${method.replace('.', '')})`;

/** @returns {string} */
export function socketApiPage() {
  const sources = fieldsOf(constantNamed('RPC_METHOD_SCHEMAS'));
  const names = Object.keys(RPC_METHOD_SCHEMAS).sort();
  const groupOf = (name) => name.split('.')[0];
  const described = new Map();
  const index = [...new Set(names.map(groupOf))].map((group) =>
    names
      .filter((name) => groupOf(name) === group)
      .map(linkTo)
      .join(', '),
  );
  const errors = constantNamed('FAULT_CODES').expression.elements.map((each) => [
    code(each.text),
    String(jsonRpcErrorCode(each.text)),
    escape(commentOf(each)),
  ]);
  return page([
    '# Socket API',
    '[Automation](../operate/automation.md) describes the protocol and the client library. [Compatibility](compatibility.md#socket-api) lists the additions that a client must tolerate.',
    'A name that ends in `Ms` is a duration, or a time since 1970, in milliseconds. `user` is the name under which a change is logged, and grants no rights. `outcome` is a message for people. In a field name, `[]` stands for each item of a list, and `*` for each key of a map.',
    index.map((line) => `- ${line}`).join('\n'),
    '## Errors',
    table(['`error.data.code`', '`error.code`', 'meaning'], errors),
    '## Methods',
    ...names.flatMap((name) => methodSection(name, sources[name], described)),
  ]);
}

/** @param {Map<string, string>} described The method that has first described each field, by the field's rows. */
function methodSection(name, { comment, node }, described) {
  if (comment === '')
    throw new Error(`the schema of ${name} needs a comment that describes the method`);
  const [params, result] = ['params', 'result'].map((part) =>
    withoutRepetitions(
      fieldRows(RPC_METHOD_SCHEMAS[name][part], fieldsOf(node)[part].node, ''),
      name,
      described,
    ),
  );
  return [
    `### ${name}`,
    `${escape(comment)}${READING_METHODS.has(name) ? ' Also on the read-only socket.' : ''}`,
    params.length === 0 ? 'No parameters.' : table(['parameter', 'type', 'notes'], params),
    table(['result', 'type', 'notes'], result),
  ];
}

/** Replaces the description of a field, including its nested fields, with a link if an earlier method has the same. */
function withoutRepetitions(rows, method, described) {
  const fields = Map.groupBy(rows, ([place]) => /\w+/.exec(place)[0]);
  return [...fields.values()].flatMap((own) => {
    const first = described.getOrInsert(JSON.stringify(own), method);
    const [[place, type, notes]] = own;
    const isShort = own.length === 1 && notes.length < SHORT_NOTE_LENGTH;
    return first === method || isShort ? own : [[place, type, `As in ${linkTo(first)}.`]];
  });
}

function fieldRows(schema, node, path) {
  if (schema.anyOf) return fieldRows(schema.anyOf[0], node, path);
  if (schema.items) return fieldRows(schema.items, node, `${path}[]`);
  if (schema.additionalProperties) return fieldRows(schema.additionalProperties, node, `${path}.*`);
  const sources = fieldsOf(node);
  return Object.entries(schema.properties ?? {}).flatMap(([name, field]) => {
    const place = path === '' ? name : `${path}.${name}`;
    const type = `${typeOf(field)}${schema.required.includes(name) ? '' : '; optional'}`;
    return [
      [code(place), type, escape(sources[name].comment)],
      ...fieldRows(field, sources[name].node, place),
    ];
  });
}

function typeOf(schema) {
  if (schema.anyOf) return schema.anyOf.map(typeOf).join(' or ');
  if (schema.enum) return schema.enum.map(code).join(', ');
  if (schema.items) return `list (${typeOf(schema.items)})`;
  if (schema.additionalProperties) return `map (${typeOf(schema.additionalProperties)})`;
  if (schema.maximum < Number.MAX_SAFE_INTEGER)
    return `${schema.type}, ${schema.minimum} to ${schema.maximum}`;
  return schema.type ?? 'any';
}
