#!/usr/bin/env node
/**
 * Sends an email for each event to the alert's recipient. Parameters: `smtp_server` (default: localhost),
 * `smtp_port`, `smtp_user`, `smtp_password`, `email_sender`.
 */
import { hostname } from 'node:os';
import { isLoopbackHost } from '@holdfast/base/connections';
import { createTransport } from 'nodemailer';
import {
  type AlertProgramInput,
  ALERT_ANSWER_MS_MAX,
  PermanentAlertError,
  runAlertProgram,
} from './program.ts';

const TLS_FROM_THE_START = 465;
/** mail(1) takes a list of addresses with spaces between them, and a mail header needs commas. */
const SPACE_BETWEEN_ADDRESSES = /(?<=@[^\s,;]+)\s+(?=[^\s,;<]+@)/g;

await runAlertProgram(async ({ event, recipient, parameters }: AlertProgramInput) => {
  if (!recipient.includes('@'))
    throw new PermanentAlertError(
      'no email address is configured; set one as the alert recipient: … to ops@example.com',
    );
  const { smtp_server: host = 'localhost', smtp_user: user, smtp_password: pass = '' } = parameters;
  const port = Number(parameters['smtp_port'] ?? 25);
  const isLocal = isLoopbackHost(host);
  const transport = createTransport({
    host,
    port,
    secure: port === TLS_FROM_THE_START,
    ignoreTLS: isLocal,
    // Send a password only to a server that is local or has a verified certificate.
    ...(user === undefined
      ? { tls: { rejectUnauthorized: false } }
      : { auth: { user, pass }, requireTLS: !isLocal }),
    connectionTimeout: ALERT_ANSWER_MS_MAX,
    greetingTimeout: ALERT_ANSWER_MS_MAX,
    socketTimeout: ALERT_ANSWER_MS_MAX,
  });
  const facts = Object.entries(event.facts).map(([name, value]) => `${name}: ${value}`);
  await transport
    .sendMail({
      from: parameters['email_sender'] ?? `hacluster@${hostname()}`,
      to: recipient.replaceAll(SPACE_BETWEEN_ADDRESSES, ', '),
      subject: event.details === undefined ? `Cluster: ${event.summary}` : event.summary,
      text: `${event.details ?? [event.summary, '', ...facts].join('\n')}\n`,
    })
    .catch(throwSmtpError);
});

function throwSmtpError(cause: unknown): never {
  const isRejected =
    cause instanceof Error && 'responseCode' in cause && Number(cause.responseCode) >= 500;
  throw isRejected ? new PermanentAlertError(cause.message) : cause;
}
