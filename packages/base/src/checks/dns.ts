/** Sends one query to a DNS server. */
import { Resolver } from 'node:dns/promises';
import { bracketIpv6 } from '../text/bracket-ipv6.ts';
import type { CheckAnswer } from '../values/check-answer.ts';
import type { NetworkCheckTarget } from '../values/check-target.ts';
import { type CheckAttempt, inconclusive, refusal, TEXT_MISSING } from './attempt.ts';

type Query = NetworkCheckTarget & { readonly kind: 'dns' };

const RETRANSMIT_MS = 2000;

export async function queryName(query: Query, { signal }: CheckAttempt): Promise<CheckAnswer> {
  const { host, port, name, type, expected = '' } = query;
  const resolver = new Resolver({ timeout: RETRANSMIT_MS, tries: 4 });
  resolver.setServers([`${bracketIpv6(host)}:${port}`]);
  signal.addEventListener('abort', () => {
    resolver.cancel();
  });
  // The resolver has its own limit, which may be shorter than that of the check.
  for (;;) {
    try {
      const records = JSON.stringify(await resolver.resolve(name, type));
      if (records === '[]') return answerToCode('ENODATA', query);
      return records.includes(expected) ? { result: 'passed' } : TEXT_MISSING;
    } catch (cause) {
      signal.throwIfAborted();
      const { code = '' } = cause as NodeJS.ErrnoException;
      if (code !== 'ETIMEOUT') return answerToCode(code, query);
    }
  }
}

function answerToCode(code: string, { host, port, type }: Query): CheckAnswer {
  switch (code) {
    case 'ECONNREFUSED':
      return { result: 'failed', reason: `no DNS server at ${bracketIpv6(host)}:${port}` };
    case 'ENOTFOUND':
      return { result: 'failed', reason: 'the name does not exist (NXDOMAIN)', isDefinite: true };
    case 'ENODATA':
      return { result: 'failed', reason: `the name has no ${type} record`, isDefinite: true };
    case 'EREFUSED':
      return refusal('DNS status REFUSED');
    case 'ESERVFAIL':
      return inconclusive('DNS status SERVFAIL, which another server may have caused');
    default:
      return { result: 'unknown', reason: `the DNS query ended with ${code}` };
  }
}
