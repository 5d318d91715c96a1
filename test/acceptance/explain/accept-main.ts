/**
 * Entry point of `npm run accept -- explain`. Causes five problems on a real two-node cluster and fixes each with the
 * suggested command. Also generates docs/operate/transcripts.md.
 */
import { writeFileSync } from 'node:fs';
import { errorMessage } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { missingPacketFilter } from '@holdfast/harness/namespaces.js';
import { runTool } from '@holdfast/harness/command.js';
import { PoweredPair } from './pair.ts';
import { configurePair, type Scene, SCENES } from './scenes.ts';
import { OperatorSession } from './session.ts';

const USAGE = `npm run accept -- explain [--row N] [--write]

  --row N  run only this scenario, from 1 to ${SCENES.length}
  --write  regenerate docs/operate/transcripts.md if all scenarios pass

Needs root. The exit code is 1 if an explanation is wrong or too long, or its suggested command does not fix the problem.
`;

const KINDS = { '--row': { from: 1, to: SCENES.length }, '--write': 'flag' } as const;

const PAGE = new URL('../../../../docs/operate/transcripts.md', import.meta.url);

const INTRODUCTION = `# See five failures diagnosed

These transcripts show what [\`crm status\` and \`crm explain\`](explain.md) print for five failures, and the result of the commands that they suggest.

In each, the resource \`web\` starts on hatwo, a PDU fences the nodes, and the token timeout is 1 s. Lines in parentheses describe events outside the terminal, and \`…\` replaces the first part of the status.
`;

let running: PoweredPair | undefined;

/** Runs a scenario and returns its transcript, which is partial after a failure, and the error, if any. */
async function play(
  scene: Scene,
): Promise<{ readonly text: string; readonly fault: string | undefined }> {
  const pair = new PoweredPair();
  const session = new OperatorSession(pair);
  running = pair;
  let fault: string | undefined;
  try {
    await pair.start();
    await configurePair(session);
    await scene.play(session);
  } catch (cause) {
    fault = `${errorMessage(cause)}\n${pair.logTails()}`;
  } finally {
    await pair.close();
    running = undefined;
  }
  return { text: `## ${scene.title}\n\n\`\`\`\n${session.lines.join('\n')}\n\`\`\`\n`, fault };
}

async function acceptAll(words: ProgramOptions<keyof typeof KINDS>): Promise<boolean> {
  const only = words.number('--row');
  const missing =
    only !== undefined && words.has('--write')
      ? '--write needs all rows; leave --row out'
      : missingPacketFilter();
  if (missing !== undefined) {
    process.stdout.write(`nothing was tried: ${missing}\n`);
    return false;
  }
  const scenes = SCENES.filter((_, index) => (only ?? index + 1) === index + 1);
  const passed: string[] = [];
  for (const scene of scenes) {
    const { text, fault } = await play(scene);
    process.stdout.write(`${text}${fault === undefined ? 'passed' : `FAILED: ${fault}`}\n\n`);
    if (fault === undefined) passed.push(text);
  }
  process.stdout.write(`${passed.length} of ${scenes.length} passed\n`);
  if (passed.length < scenes.length) return false;
  if (words.has('--write')) writeFileSync(PAGE, [INTRODUCTION, ...passed].join('\n'));
  return true;
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => void Promise.resolve(running?.close()).finally(() => process.exit(1)));
await runTool(USAGE, KINDS, acceptAll);
