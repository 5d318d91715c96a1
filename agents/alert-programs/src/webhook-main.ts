#!/usr/bin/env node
/**
 * Posts each event as JSON to the address that is the recipient; `text` is the sentence that chat servers show.
 * Parameter: `webhook_token`, sent as a bearer token.
 */
import { type AlertProgramInput, ALERT_ANSWER_MS_MAX, runAlertProgram } from './program.ts';

await runAlertProgram(async ({ event, recipient, parameters }: AlertProgramInput) => {
  if (!/^https?:\/\//.test(recipient) || !URL.canParse(recipient))
    throw new Error(
      'no valid URL is configured; set one as the alert recipient: … to https://chat.example.com/hook',
    );
  const token = parameters['webhook_token'];
  const answer = await fetch(recipient, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify({ text: event.summary, ...event.facts, recipient: undefined }),
    // What is led elsewhere would arrive without its content.
    redirect: 'manual',
    signal: AbortSignal.timeout(ALERT_ANSWER_MS_MAX),
  });
  // Its path may be a secret.
  if (!answer.ok) throw new Error(`${new URL(recipient).host} returned HTTP ${answer.status}`);
});
