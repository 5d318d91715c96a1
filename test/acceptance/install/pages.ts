/** Reads commands and their expected output from the manual, and runs them on the hosts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import {
  HOST_WAIT,
  PDU_ADDRESS,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { CHECKOUT } from '../packages/npm-project.ts';
import { print, typeOn } from './hosts.ts';
import type { TypedAnswer } from './terminal.ts';

/** Answers to the prompts with which `crm cluster join` logs in as the user anna. */
export const SSH_ANSWERS: readonly TypedAnswer[] = [
  [/Do the fingerprints match\? \(y\/n\) $/, 'y'],
  [/[Pp]assword .*: $/, 'tea'],
];

/** Answers to the prompts of `crm cluster init` on haone, `crm cluster join` on hatwo, and `crm setup service`. */
export function setupAnswers({ outlet }: SystemdHost): readonly TypedAnswer[] {
  return [
    ...SSH_ANSWERS,
    [/Addresses .*: $/, ''],
    [/Number or name.*: $/, outlet === 1 ? 'pdu' : ''],
    [/Address of the PDU.*: $/, outlet === 1 ? PDU_ADDRESS : ''],
    [/outlets.*: $/, `${outlet}`],
    [/SNMP community.*: $/, ''],
    [/Disk to replicate .*: $/, ''],
    [/\(y\/n\) $/, 'y'],
  ];
}

export function readPage(page: string): string {
  return readFileSync(join(CHECKOUT, page), 'utf8');
}

/** Returns the text below a level 2 heading. */
export function readSection(page: string, heading: string): string {
  return sectionOf(readPage(page), heading, page);
}

export function sectionOf(markdown: string, heading: string, page: string): string {
  const sections = markdown.split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no section "${heading}"`);
  return section;
}

/** Returns the code blocks in this language, without the indentation of a list item. */
export function codeBlocks(text: string, language: string): readonly string[] {
  const blocks = text.matchAll(new RegExp(`^( *)\`\`\`${language}\\n(.*?)^ *\`\`\``, 'gms'));
  return [...blocks].map(([, indent = '', block = '']) =>
    block.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  );
}

/** Returns the lines of `expected` that `actual` lacks. Numbers may differ, and `…` stands for any text. */
export function missingLines(expected: string, actual: string): readonly string[] {
  const normalize = (text: string): readonly string[] =>
    text.split('\n').map((line) =>
      line
        .replace(/[\d.]+/g, '0')
        .replace(/\s+/g, ' ')
        .trim(),
    );
  const lines = normalize(actual);
  return normalize(expected).filter((line) => {
    const parts = line.split('…').map((part) => part.replace(/[^\w\s]/g, '\\$&'));
    const pattern = new RegExp(`^${parts.join('.*')}$`);
    return line !== '' && !lines.some((each) => pattern.test(each));
  });
}

/** Waits until `crm status` prints the expected lines. */
export async function untilStatus(
  host: SystemdHost,
  expected: string,
  command = 'crm status',
): Promise<void> {
  const { out } = await eventuallyValue(
    `${command} on ${host.name} prints:\n${expected}`,
    () => host.run(command),
    (seen) => missingLines(expected, seen.out).length === 0,
    HOST_WAIT,
  );
  print(`\nroot@${host.name}:~# crm status\n${out.trimEnd()}`);
}

/** Runs each command of the `console` blocks on the host that its prompt names, and checks the output. */
export async function runTranscripts(hosts: SystemdHosts, text: string): Promise<void> {
  const steps = codeBlocks(text, 'console').flatMap((block) => block.split(/^(?=root@)/m));
  for (const step of steps) {
    const [, name, command = '', expected = ''] = /^root@(\w+):~# (.*)\n([^]*)/.exec(step) ?? [];
    if (name !== 'haone' && name !== 'hatwo') throw new Error(`no prompt in: ${step}`);
    const host = hosts.host(name);
    if (/^crm status( services)?$/.test(command)) await untilStatus(host, expected, command);
    else {
      const { screen } = await typeOn(host, command, setupAnswers(host));
      const missing = missingLines(expected, screen);
      if (missing.length > 0) throw new Error(`${command} did not print:\n${missing.join('\n')}`);
    }
  }
}
