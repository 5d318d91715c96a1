/** The `web` level: the web process of this node, and logins to its dashboard. */
import { HEARTBEAT_FORMATS } from '@holdfast/web-settings';
import { defineShellCommand, JSON_OPTION, type ShellLevel } from '../../core/level.ts';
import { disableWeb, enableWeb } from './enable.ts';
import { runHeartbeatCommand } from './heartbeat.ts';
import { loginToWeb, logoutFromWeb } from './login.ts';
import { showWebStatus } from './status.ts';
import { DRY_RUN_OPTION, withChangeReport } from '../../core/change-report.ts';

const ADDRESS = { name: 'ADDRESS', kind: 'address' } as const;
const PORT = { name: 'PORT', kind: { from: 1, to: 65_535 } } as const;
const FILE = { name: 'FILE', kind: 'file' } as const;
const NAME = { name: 'NAME', kind: 'text' } as const;

export const webShellLevel: ShellLevel = {
  name: 'web',
  commands: [
    defineShellCommand({
      names: 'enable',
      help: 'Start the web process on this node, now and at boot.',
      details:
        'Settings that are not given keep their previous values. Without --certificate, a self-signed certificate is generated.',
      options: [
        { name: '--address', value: ADDRESS, help: "the dashboard's address; default 127.0.0.1" },
        { name: '--port', value: PORT, help: "the dashboard's port; default 7630" },
        {
          name: '--host',
          value: NAME,
          isRepeated: true,
          help: 'a name under which browsers reach this node; links use the first one',
        },
        { name: '--certificate', value: FILE, help: 'use this certificate chain, in PEM format' },
        { name: '--key', value: FILE, help: "the certificate's private key" },
        { name: '--self-signed', help: 'generate a new certificate and use it' },
        {
          name: '--metrics-address',
          value: ADDRESS,
          help: 'the address for metrics and health checks; default 127.0.0.1',
        },
        { name: '--metrics-port', value: PORT, help: 'their port; default 9664' },
        { name: '--without-metrics', help: 'serve only the dashboard' },
        DRY_RUN_OPTION,
        JSON_OPTION,
      ],
      run: (shell, input) =>
        withChangeReport(shell, input, (own, report) => enableWeb(own, input, report)),
    }),
    defineShellCommand({
      names: 'disable',
      help: 'Stop the web process on this node, and end all sessions.',
      run: disableWeb,
    }),
    defineShellCommand({
      names: 'status',
      help: "Show the dashboard's address, the fingerprint of its certificate, and the sessions.",
      options: [JSON_OPTION],
      run: (shell, { json }) => showWebStatus(shell, json),
    }),
    defineShellCommand({
      names: 'heartbeat',
      help: "Send the cluster's verdict from this node to a URL at regular intervals.",
      details:
        'The command also sends one heartbeat at once, and exits with 1 if it is not accepted. Without a URL, it only tests the current settings.',
      arguments: [
        {
          name: 'URL',
          kind: 'text',
          isOptional: true,
          help: 'the receiver, or - to read the URL from standard input',
        },
      ],
      options: [
        {
          name: '--format',
          value: { name: 'FORMAT', kind: HEARTBEAT_FORMATS },
          help: 'the kind of receiver; default json',
        },
        { name: '--site', value: NAME, help: 'the name of this cluster in the fleet' },
        {
          name: '--interval',
          value: { name: 'DURATION', kind: 'duration' },
          help: 'the time between heartbeats; default 60s',
        },
        {
          name: '--ca',
          value: FILE,
          help: 'trust these certificates instead of the public authorities',
        },
        { name: '--off', help: 'stop the heartbeat and delete its URL' },
        DRY_RUN_OPTION,
        JSON_OPTION,
      ],
      run: (shell, input) =>
        withChangeReport(shell, input, (own, report) => runHeartbeatCommand(own, input, report)),
    }),
    defineShellCommand({
      names: 'login',
      help: 'Print a link that logs you in to the dashboard.',
      details:
        'The link can be used once, within one minute. The session has your permissions, and ends after 30 minutes without activity or after 12 hours.',
      options: [
        { name: '--write', help: 'allow changes; by default, a session is read-only' },
        {
          name: '--screen',
          value: NAME,
          help: 'print a read-only link for a wall screen, which is valid until it is revoked',
        },
        JSON_OPTION,
      ],
      run: loginToWeb,
    }),
    defineShellCommand({
      names: 'logout',
      help: 'End your dashboard sessions on this node.',
      options: [
        { name: '--all', help: 'end the sessions of all users' },
        { name: '--screen', value: NAME, help: 'revoke the link of this wall screen' },
      ],
      run: logoutFromWeb,
    }),
  ],
};
