/** Replays the command lines recorded with 0.1.0 against the current programs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type t from 'tap';
import { type Pair, RELEASED, runCheckoutProgram } from './pair.ts';
import type { RecordedCommand } from './scenario.ts';
import { lostFields, shapeOf } from './shape.ts';

type Test = Pick<typeof t, 'equal' | 'same'>;

/** The recorded pair has no fencing delay, so its race was unsafe. The cluster now adds one. */
function expectedCode({ line, code }: RecordedCommand): RecordedCommand['code'] {
  return line.join(' ').includes('fence race') ? 0 : code;
}

export async function replayCommands(t: Test, pair: Pair, name: string): Promise<void> {
  const recorded = JSON.parse(
    readFileSync(join(RELEASED, name), 'utf8'),
  ) as readonly RecordedCommand[];
  for (const command of recorded) {
    const { line, input = '', json } = command;
    const ended = await runCheckoutProgram(pair, line, input);
    const what = `${line.join(' ')}\n${input}`;
    t.equal(ended.code, expectedCode(command), `${what}${ended.err}`);
    if (json !== undefined) t.same(lostFields(json, shapeOf(JSON.parse(ended.out))), [], what);
  }
}
