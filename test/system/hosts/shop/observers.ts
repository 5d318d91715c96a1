/** What the shop's owner and its customers see: the short status, the mail, the dashboard and the outages. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine, wallClockNow } from '@holdfast/base';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { ServiceRecord } from '@holdfast/ipc';
import { chromium, type Page } from 'playwright-core';
import type { Test } from 'tap';
import { SHOP } from './site.ts';

const SCREENS = join(CHECKOUT, 'test/system/hosts/shop/screens');
const GAP_MS = 2500;
const SIZES = { phone: { width: 390, height: 740 }, desktop: { width: 1200, height: 700 } };

/** Leaves out the times, and the line breaks that depend on them. */
const timeless = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .replace(/(\d+ ?(s|min|m)\b ?)+|\d\d:\d\d(:\d\d)?|\d+ \w+ ago|just now/g, 'TIME')
    .replace(/have been DOWN for TIME/, 'are DOWN')
    .replace(/\d+ KiB behind/, 'in sync');

/** Waits for a screen, and compares it with its snapshot. `TAP_SNAPSHOT=1` writes the snapshot instead. */
export async function expectScreen(
  t: Test,
  host: SystemdHost,
  name: string,
  pattern: RegExp,
): Promise<void> {
  const screen = await host.until('crm status services', pattern);
  const [path, lines] = [join(SCREENS, `${name}.txt`), screen.split('\n')];
  if (process.env['TAP_SNAPSHOT'] === '1') writeFileSync(path, screen);
  t.equal(timeless(screen), timeless(readFileSync(path, 'utf8')), name);
  t.ok(lines.length < 24 && lines.every(({ length }) => length <= 80), 'it fits 80×24');
}

/** Returns a function that gives the total time without an answer since a given moment. */
export function startCustomer({ client, share }: SystemdHosts): (sinceMs: number) => number {
  client.start(`for n in $(seq 7200); do sleep 0.5
    curl -fsk -m 2 --noproxy '*' https://${SHOP}/ && date +%s%3N; done >/run/site/share/answers`);
  return (sinceMs) => {
    const answers = readFileSync(join(share, 'answers'), 'utf8').split('\n').map(Number);
    const times = [...answers.filter((each) => each > sinceMs), wallClockNow()];
    const gaps = times.map((each, index) => each - (times[index - 1] ?? sinceMs));
    return gaps.filter((gap) => gap > GAP_MS).reduce((sum, gap) => sum + gap, 0);
  };
}

export async function recordedMs(host: SystemdHost): Promise<number> {
  const { records } = JSON.parse(await host.must('crm status outages --json')) as {
    records: ServiceRecord[];
  };
  const { downMs = NaN, unknownMs = 0 } = records.find(({ service }) => service === 'shop') ?? {};
  return downMs + unknownMs;
}

const MAIL_SERVER = `import asyncore, email, email.policy, smtpd
class Server(smtpd.SMTPServer):
    def process_message(self, peer, sender, recipients, data, **rest):
        mail = email.message_from_bytes(data, policy=email.policy.default)
        with open("/run/site/share/mail", "a") as file:
            print("Subject:", mail["subject"] + "\\n\\n" + mail.get_content(), file=file)
Server(("0.0.0.0", 25), None)
asyncore.loop()`;

/** Returns a function that reads all messages. */
export async function receiveMail({ one, client, share }: SystemdHosts): Promise<() => string> {
  writeFileSync(join(share, 'mail'), '');
  client.start(shellLine('/usr/bin/python3', '-c', MAIL_SERVER));
  const address = (
    await client.must(`ip route get ${one.address} | grep -oP 'src \\K\\S+'`)
  ).trim();
  await one.must(
    `crm configure alert mail alert_smtp attributes smtp_server=${address} meta incidents=true to ops@shop.example`,
  );
  return () => readFileSync(join(share, 'mail'), 'utf8');
}

/** The browser runs on the client's network. */
export async function openDashboard(
  t: Test,
  { two, client, share }: SystemdHosts,
  loginOptions = '',
): Promise<Page> {
  const executablePath = join(share, 'browser');
  writeFileSync(
    executablePath,
    `#!/bin/sh\nexec ${shellLine(...client.enter)} chromium --no-proxy-server "$@"\n`,
    { mode: 0o755 },
  );
  const browser = await chromium.launch({ executablePath });
  t.teardown(() => browser.close());
  await two.must(`crm web enable --address ${two.address}`);
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto((await two.must(`crm web login ${loginOptions}`)).trim());
  return page;
}

/** `SCREENSHOTS` names a directory for the pictures. */
export async function expectDashboard(
  t: Test,
  page: Page,
  name: string,
  text: RegExp,
): Promise<void> {
  await page.locator('.verdict', { hasText: text }).waitFor();
  for (const [device, size] of Object.entries(SIZES)) {
    await page.setViewportSize(size);
    const { y = Infinity, height = 0 } = (await page.locator('.services').boundingBox()) ?? {};
    t.ok(y + height <= size.height, `${device}: the services are on the first screen`);
    t.equal(await page.locator('.service .record').count(), 4);
    t.equal(await page.evaluate('document.documentElement.scrollWidth'), size.width);
    const directory = process.env['SCREENSHOTS'];
    if (directory !== undefined)
      await page.screenshot({
        path: `${directory}/${name}-${device}.png`,
        fullPage: device === 'desktop',
      });
  }
}
