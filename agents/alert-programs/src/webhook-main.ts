#!/usr/bin/env node
/**
 * Posts each event as JSON to the alert's recipient URL. The `text` field holds the summary that chat servers
 * display. The `webhook_token` parameter is sent as a bearer token.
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
    // Do not follow redirects, because the redirected request would lose its body.
    redirect: 'manual',
    signal: AbortSignal.timeout(ALERT_ANSWER_MS_MAX),
  });
  // Report only the host, because the URL's path may be a secret.
  if (!answer.ok) throw new Error(`${new URL(recipient).host} returned HTTP ${answer.status}`);
});
