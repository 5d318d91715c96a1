/** Formats times in the local time zone. */

function twoDigits(number: number): string {
  return String(number).padStart(2, '0');
}

/** Formats a time of day, such as `21:02:11`. */
export function clockText(atMs: number): string {
  const at = new Date(atMs);
  return [at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(':');
}

/** Formats a date and time in the form that `--at` accepts. */
export function momentText(atMs: number): string {
  const at = new Date(atMs);
  const date = [at.getFullYear(), at.getMonth() + 1, at.getDate()].map(twoDigits).join('-');
  return `${date} ${clockText(atMs)}`;
}
