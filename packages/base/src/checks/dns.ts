/** Repeats a query until the DNS server answers. */
import { Resolver } from 'node:dns/promises';
import { bracketIpv6 } from '../text/bracket-ipv6.ts';
import type { CheckAnswer } from '../values/check-answer.ts';
import type { NetworkCheckTarget } from '../values/check-target.ts';
import { type CheckAttempt, inconclusive, refusal, TEXT_MISSING } from './attempt.ts';

type Query = NetworkCheckTarget & { readonly kind: 'dns' };

const RETRANSMIT_MS = 2000;
/** An overloaded server drops most datagrams, and the resolver's own few retransmissions could all be among them. */
const REPEAT_MS = 500;

export async function queryName(query: Query, { signal }: CheckAttempt): Promise<CheckAnswer> {
  const resolver = new Resolver({ timeout: RETRANSMIT_MS, tries: 4 });
  resolver.setServers([`${bracketIpv6(query.host)}:${query.port}`]);
  let timer: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const send = (): void => {
        void ask(resolver, query).then((answer) => {
          if (answer !== undefined) resolve(answer);
        });
      };
      signal.addEventListener('abort', () => {
        reject(signal.reason as Error);
      });
      timer = setInterval(send, REPEAT_MS);
      send();
    });
  } finally {
    clearInterval(timer);
    resolver.cancel();
  }
}

/** Returns undefined once the resolver has reached its own time limit, which may be shorter than that of the check. */
async function ask(resolver: Resolver, query: Query): Promise<CheckAnswer | undefined> {
  const { name, type, expected = '' } = query;
  try {
    const records = JSON.stringify(await resolver.resolve(name, type));
    if (records === '[]') return answerToCode('ENODATA', query);
    return records.includes(expected) ? { result: 'passed' } : TEXT_MISSING;
  } catch (cause) {
    const { code = '' } = cause as NodeJS.ErrnoException;
    return code === 'ETIMEOUT' ? undefined : answerToCode(code, query);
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
