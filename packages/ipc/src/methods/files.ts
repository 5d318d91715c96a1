/** The methods with which root reaches the files of another member without SSH. */
import {
  boundedText,
  flag,
  list,
  number,
  oneOf,
  optional,
  orNull,
  record,
  text,
  type ValueOf,
  word,
} from '../schema-parts.ts';

/** The most that one call of `node.command` carries in each direction, and that one request and its response do. */
export const NODE_COMMAND_BYTES_MAX = { call: 32 * 1024, total: 64 * 1024 * 1024 } as const;

const serviceFile = record({
  node: text,
  resource: text,
  /** A file, a link or a directory tree. None of its parents is a link on that node. */
  path: text,
  /** The path by which the resource refers to it. */
  source: text,
  /** `shared` must be equal on all nodes, and a `setting` was found. `database` is a setting in a data directory. `local` is only backed up, and a `program` only compared. */
  kind: oneOf('shared', 'setting', 'database', 'local', 'program'),
  /** Whether it is listed only because another file leads to it. */
  isIndirect: flag,
});

export type ServiceFile = ValueOf<typeof serviceFile>;

export const FILE_METHODS = {
  /** Lists the files of some primitives (default: all) on every member. A gap without a resource concerns all of them. */
  'resource.files': {
    params: record({ resources: optional(list(word)) }),
    result: record({
      files: list(serviceFile),
      gaps: list(record({ node: text, resource: optional(text), reason: text })),
    }),
  },
  /**
   * Starts one of a few `crm` commands on a member, if `words` is given, or any `program`. Further calls with the same
   * `id` send `input` or, without it, end the input and fetch the output until `code` is set. Both are encoded in
   * Base64. The input of `cluster files` stays open, so that further requests can follow.
   */
  'node.command': {
    params: record({
      node: word,
      id: word,
      words: optional(list(word)),
      program: optional(list(boundedText)),
      input: optional(boundedText),
    }),
    result: record({ output: text, errors: text, code: orNull(number) }),
  },
};
