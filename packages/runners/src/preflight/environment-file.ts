/** Reads the file of `EnvironmentFile=`, whose syntax is described in systemd.exec(5) and differs from a shell's. */

const QUOTED = String.raw`'([^']*)'|"((?:[^"\\]|\\[^])*)"`;
/** Quotes count only before the first unquoted character of a value. A carriage return also ends a line. */
const ASSIGNMENT = new RegExp(
  String.raw`^[ \t]*(?<name>[A-Za-z_]\w*)[ \t]*=(?<quoted>(?:[ \t]|${QUOTED})*)(?<plain>(?:[^\\\r\n]|\\[^])*)`,
  'gm',
);

export function parseEnvironmentFile(text: string): Record<string, string> {
  const entries = [...text.matchAll(ASSIGNMENT)].map(({ groups = {} }) => {
    const { name = '', quoted = '', plain = '' } = groups;
    const parts = [...quoted.matchAll(new RegExp(QUOTED, 'g'))].map(
      ([, single, double = '']) => single ?? double.replace(/\\(?:\n|(["\\`$]))/g, '$1'),
    );
    const rest = plain.replace(/(?<!\\)[ \t]+$/, '').replace(/\\(?:[\r\n]|([^]))/g, '$1');
    return [name, parts.join('') + rest] as const;
  });
  return Object.fromEntries(entries);
}
