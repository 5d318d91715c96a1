import { callId } from '@holdfast/base';
import t from 'tap';
import { AgentCalls } from '#src/agent-calls.js';

void t.test('an exception fails one call, and its message is not disclosed', async (t) => {
  const reason = await new Promise<string>((resolve) => {
    const calls = new AgentCalls(
      (_, end: string) => {
        resolve(end);
      },
      (text) => text,
    );
    calls.start(callId(1), () => {
      throw new TypeError('password=sesame');
    });
  });
  t.match(reason, /internal error: TypeError at /);
  t.notMatch(reason, 'sesame');
});
