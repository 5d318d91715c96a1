/** Parses an SSH destination such as `haone`, `anna@haone:2222` or `[2001:db8::1]:2222`. */
import { fail, ok, type Result } from '@holdfast/base';

export type SshTarget = {
  readonly host: string;
  readonly port: number;
  readonly user: string;
};

const FORMS = [
  /^(?<host>[\w.-]+)(?::(?<port>\d{1,5}))?$/,
  /^\[(?<host>[\da-f:.]+(?:%\w+)?)\](?::(?<port>\d{1,5}))?$/i,
  /^(?<host>[\da-f]*:[\da-f:.]+(?:%\w+)?)$/i,
];

export function parseSshTarget(text: string): Result<SshTarget, string> {
  const at = text.lastIndexOf('@');
  const user = at === -1 ? 'root' : text.slice(0, at);
  const place = text.slice(at + 1);
  const { host, port: digits } = FORMS.map((form) => form.exec(place)?.groups).find(Boolean) ?? {};
  const port = Number(digits ?? 22);
  const isValid = /^\w[\w.-]*\$?$/.test(user) && host !== undefined && !host.startsWith('-');
  if (!isValid || port < 1 || port > 65_535) {
    return fail(`${text} is not a valid SSH destination; use HOST, USER@HOST or USER@HOST:PORT`);
  }
  return ok({ host, port, user });
}
