/** Finds data that a program has named after its host. On the other node, such a program would start without it. */

/** Losing these files loses no data. Mail in a Maildir has the host in its name, but is read on any host. */
const HARMLESS = String.raw`logs?|log\..*|.*\.(pid|err|lock|sock|socket|log)([._-].*)?|[0-9]{9,}\..*`;

/** Returns the part of each name before its first dot, which its long form contains too. */
export function shortHostNames(names: readonly string[]): readonly string[] {
  return [...new Set(names.map((name) => name.replace(/\..*/, '')))].filter((name) =>
    /^[\w-]+$/.test(name),
  );
}

/** Returns the arguments for `find` that print the topmost entries whose name has one of the names as a word. */
export function hostNamedPathSearch(names: readonly string[]): readonly string[] {
  const named = `([^/]*[^[:alnum:]/])?(${shortHostNames(names).join('|')})([^[:alnum:]/][^/]*)?`;
  return [
    ...['-mindepth', '1', '-xdev', '-regextype', 'posix-extended'],
    ...['-iregex', `.*/(${HARMLESS.replaceAll('.*', '[^/]*')})`, '-prune', '-o'],
    ...['-iregex', `.*/${named}`, '-prune', '-print'],
  ];
}
