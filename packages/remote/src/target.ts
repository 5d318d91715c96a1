/** Parses an SSH destination such as `haone`, `anna@haone:2222` or `[2001:db8::1]:2222`. */
import { fail, ok, type Result } from '@holdfast/base';

export type SshTarget = {
  readonly host: string;
  readonly port: number;
  readonly user: string;
};

/** A destination as the user typed it. The SSH configuration supplies a missing user or port. */
export type SshDestination = Pick<SshTarget, 'host'> & Partial<SshTarget>;

const FORMS = [
  /^(?<host>[\w.-]+)(?::(?<port>\d{1,5}))?$/,
  /^\[(?<host>[\da-f:.]+(?:%\w+)?)\](?::(?<port>\d{1,5}))?$/i,
  /^(?<host>[\da-f]*:[\da-f:.]+(?:%\w+)?)$/i,
];

export function parseSshTarget(text: string): Result<SshDestination, string> {
  const at = text.lastIndexOf('@');
  const user = at === -1 ? undefined : text.slice(0, at);
  const place = text.slice(at + 1);
  const { host, port } = FORMS.map((form) => form.exec(place)?.groups).find(Boolean) ?? {};
  if (host === undefined || host.startsWith('-') || !isValidLogin(user, port)) {
    return fail(`${text} is not a valid SSH destination; use HOST, USER@HOST or USER@HOST:PORT`);
  }
  return ok({
    host,
    ...(port !== undefined && { port: Number(port) }),
    ...(user !== undefined && { user }),
  });
}

function isValidLogin(user = 'root', port = '22'): boolean {
  return /^\w[\w.-]*\$?$/.test(user) && Number(port) >= 1 && Number(port) <= 65_535;
}
