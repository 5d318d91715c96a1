/** The part of a configuration file that counts when the nodes are compared. */

/** A larger file is not treated as text. */
export const COMPARED_TEXT_BYTES_MAX = 256 * 1024;

/** Leaves out blank lines and whole-line comments. `#!` and `#include` are not comments. */
export function withoutCommentLines(text: string): string {
  const lines = text.split(/\n|\r(?!\n)/);
  return lines.filter((line) => !/^\s*($|#(?!!|include)|;(?![;&])|\/\/\s)/.test(line)).join('\n');
}

/** Removes the spacing between a setting's name and value. An uppercase name may be a shell's, where it matters. */
export function withoutAlignment(text: string): string {
  if (text.startsWith('#!')) return text;
  return text
    .replace(/^([ \t]*[a-z][\w.-]*)[ \t]*=[ \t]*/gm, '$1=')
    .replace(/^([ \t]*[\w.-]+:?)[ \t]+/gm, '$1 ');
}
