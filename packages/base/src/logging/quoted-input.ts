/** The errors in which other programs quote input that they cannot parse. No name shows whether it is a secret. */

/** Ends with the line, or with the JSON string or XML attribute that contains the message. */
const REST = String.raw`(?:(?!(?<!\\)"(?:,"|,?$|\}|/?>| [\w-]{1,64}="))[^\n])+`;
const QUOTE = String.raw`(?:\\{0,8}["']|&quot;|&apos;)`;

const upTo = (end: string): string => String.raw`[^\n]{1,1024}?(?=${end})`;

const MESSAGES: readonly (readonly [before: string, input: string])[] = [
  // Compose's environment files and interpolation
  ['unterminated quoted value ', REST],
  [`(?: in variable name(?: near)?|[Ii]nvalid template:) ${QUOTE}`, REST],
  [String.raw`escape any \$ with another \$\.(?:\n {0,8}(?! )|\\n| \| | (?![| ]))`, REST],
  // A dollar sign in a password turns its remainder into a variable. Real variables are usually in upper case.
  [`The ${QUOTE}`, String.raw`(?![A-Z\d_]+\b)\w{1,256}(?=${QUOTE} variable is not set)`],
  // YAML. Real anchors are usually in lower case.
  ["unknown anchor '", `(?![a-z_-]+')${upTo("' referenced")}`],
  ['cannot (?:decode|unmarshal) !!\\w{1,16} `', upTo('` (?:as|into) ')],
  ['yaml: invalid map key: ', REST],
  // systemd's units and environment files
  ['(?:Invalid environment assignment|Invalid syntax|Unbalanced quoting), ignoring: ', REST],
  ["Ignoring invalid environment assignment '", upTo("': /|$")],
  [String.raw`invalid UTF-8 value for key \w{1,256}: '`, upTo("', ignoring|$")],
  [String.raw`Failed to resolve specifiers in \w{1,256}=`, upTo(', ignoring|$')],
  // PostgreSQL's connection strings
  [`missing ${QUOTE}=${QUOTE} after ${QUOTE}`, upTo(`${QUOTE} in connection info`)],
  [`percent-encoded (?:token|value): ${QUOTE}`, REST],
];

/** Each pattern has two groups: the text before the input, and the input. Masked input does not match again. */
export const QUOTED_INPUT: readonly RegExp[] = MESSAGES.map(
  ([before, input]) => new RegExp(String.raw`(${before})(?!\*{6})(${input})`, 'gm'),
);
