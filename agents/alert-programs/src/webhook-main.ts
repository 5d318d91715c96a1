#!/usr/bin/env node
/**
 * Posts each event as JSON to the alert's recipient URL. The `text` field holds the summary that chat servers
 * display. The `webhook_token` parameter is sent as a bearer token.
 */
import {
  type AlertProgramInput,
  ALERT_ANSWER_MS_MAX,
  PermanentAlertError,
  runAlertProgram,
} from './program.ts';

/** Request Timeout, Too Early and Too Many Requests. */
const TEMPORARY_STATUSES = [408, 425, 429];

await runAlertProgram(async ({ event, recipient, parameters }: AlertProgramInput) => {
  if (!/^https?:\/\//.test(recipient) || !URL.canParse(recipient))
    throw new PermanentAlertError(
      'no valid URL is configured; set one as the alert recipient: … to https://chat.example.com/hook',
    );
  const token = parameters['webhook_token'];
  const message =
    event.details === undefined ? event.summary : `${event.summary}\n${event.details}`;
  const answer = await fetch(recipient, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify({ text: message, ...event.facts, recipient: undefined }),
    // Do not follow redirects, because the redirected request would lose its body.
    redirect: 'manual',
    signal: AbortSignal.timeout(ALERT_ANSWER_MS_MAX),
  });
  if (answer.ok) return;
  // Report only the host, because the URL's path may be a secret.
  const text = `${new URL(recipient).host} returned HTTP ${answer.status}`;
  const isTemporary = answer.status >= 500 || TEMPORARY_STATUSES.includes(answer.status);
  throw isTemporary ? new Error(text) : new PermanentAlertError(text);
});
