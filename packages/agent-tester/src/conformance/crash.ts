/** Diagnoses an agent that crashes with an interpreter error before it handles the action. */

/** Matches the crash output of Node.js and Python. */
const CRASH = /^(?:Node\.js v\d|Traceback )/m;
const ERROR_LINE = /^((?:\w+\.)*\w*(?:Error|Exception)\b[^:\n]*: .+)$/m;
/** Matches source locations in a stack trace, or before a syntax error, which has no trace. */
const PLACES = /\bfile:\/\/(\S+?):(\d+)(?::\d+)?\)?$/gm;

const WAYS: readonly (readonly [RegExp, (name: string) => string])[] = [
  [
    /Cannot find package '(@holdfast\/agent)'/,
    () =>
      'name the file NAME.js, as in /etc/holdfast/agents, so that the package is found, or install the package built by "npm run package:npm" in a Holdfast checkout',
  ],
  [/Cannot find package '([^']+)'/, (name) => `run npm install ${name} in the agent's directory`],
  [/No module named '([^']+)'/, (name) => `install the Python module ${name}`],
];

/** Returns the error, its location in the agent's file and a suggested fix, or undefined if the agent did not crash. */
export function describeAgentCrash(stderr: string, file: string): string | undefined {
  const said = CRASH.test(stderr) ? ERROR_LINE.exec(stderr)?.[1] : undefined;
  if (said === undefined) return undefined;
  const name = file.replace(/.*\//, '');
  const found = [...stderr.matchAll(PLACES)].find(([, path = '']) => path.endsWith(`/${name}`));
  const place = found === undefined ? '' : ` (line ${found[2]} of ${name})`;
  for (const [pattern, way] of WAYS) {
    const missing = pattern.exec(said)?.[1];
    if (missing !== undefined) return `${said}${place}: ${way(missing)}`;
  }
  return `${said}${place}`;
}
