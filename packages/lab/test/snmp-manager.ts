/** An SNMP manager for a lab PDU on port 1161, which returns values and errors as strings. */
import { createRequire } from 'node:module';
import type { Bench } from './bench.ts';

type Session = {
  get(
    oids: string[],
    done: (error: Error | null, answer: { value: unknown; type: number }[]) => void,
  ): void;
  set(variables: object[], done: (error: (Error & { status?: number }) | null) => void): void;
  close(): void;
};
type Manager = {
  createSession(address: string, community: string, options: object): Session;
  Version1: number;
  Version2c: number;
};
export const snmp = createRequire(import.meta.url)('net-snmp') as Manager;

type PduManager = {
  readonly close: () => void;
  readonly get: (oid: string) => Promise<string>;
  readonly set: (oid: string, value: number, type?: number) => Promise<string>;
};

export function manager(made: Bench, community: string, version: number): PduManager {
  const session = snmp.createSession(made.address, community, {
    port: 1161,
    version,
    timeout: 400,
    retries: 0,
  });
  return {
    close: () => {
      session.close();
    },
    get: (oid: string) =>
      new Promise<string>((resolve) => {
        session.get([oid], (error, answer) => {
          resolve(
            error === null
              ? String(answer[0]?.value)
              : `error: ${error.message.split(':')[0] ?? ''}`,
          );
        });
      }),
    set: (oid: string, value: number, type = 2) =>
      new Promise<string>((resolve) => {
        session.set([{ oid, type, value: type === 2 ? value : String(value) }], (error) => {
          resolve(error === null ? 'ok' : `error: ${error.message.split(':')[0] ?? ''}`);
        });
      }),
  };
}
