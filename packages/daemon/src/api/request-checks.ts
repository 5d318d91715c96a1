/**
 * The request checks that evaluate XPath expressions or regular expressions. Their cost depends on user input, and a
 * node whose daemon stops responding is fenced. The checks are therefore pure functions of plain data, so that they
 * can run in a worker thread.
 */
import { attributeChangeFor } from '@holdfast/attributes';
import type { Cib, XmlElement } from '@holdfast/cib';
import { explainedStatusText, type StatusToExplain } from '@holdfast/crm-status/explain';
import type { MethodName, RpcFault } from '@holdfast/ipc';
import { forecastDeparture, forecastFailover, forecastIncidents } from '@holdfast/readiness';
import { type ApiAccess, apiAccessRefusal, visibleApiCib } from './access/access.ts';
import { readApiChange, readApiReplacement, verifyApiChange } from './configuration/changes.ts';
import {
  attributeUpdateRefusal,
  nodeAttributeRefusal,
  visibleAttributes,
} from './access/attribute-access.ts';
import { composeCib, type CibReading, toolCibFor } from './configuration/cib-document.ts';
import { ticketChangeRefusal } from './access/ticket-access.ts';
import { reusingSchedule } from '../tools/status-schedule.ts';

const statusSchedule = reusingSchedule();

const CHECKS = {
  accessRefusal: (
    access: ApiAccess,
    method: MethodName,
    reading: CibReading,
  ): RpcFault | undefined => apiAccessRefusal(access, method, () => composeCib(reading)),
  visibleCib: visibleApiCib,
  visibleModel: (access: ApiAccess, reading: CibReading): Cib => toolCibFor(access, reading).cib,
  readChange: readApiChange,
  readReplacement: readApiReplacement,
  verifyChange: verifyApiChange,
  attributeChangeFor,
  attributeUpdateRefusal,
  nodeAttributeRefusal,
  ticketChangeRefusal,
  visibleAttributes,
  forecastDeparture,
  forecastFailover,
  forecastIncidents,
  explainedStatusText: (input: StatusToExplain): string =>
    explainedStatusText(input, statusSchedule),
};

type Checks = typeof CHECKS;
export type CheckName = keyof Checks;

export type RequestChecker = <Name extends CheckName>(
  name: Name,
  ...args: Parameters<Checks[Name]>
) => Promise<ReturnType<Checks[Name]>>;

export function runRequestCheck(name: CheckName, args: readonly unknown[]): unknown {
  return Reflect.apply(CHECKS[name], undefined, args);
}

/** Returns a checker that calls `run`, which must return the result of `runRequestCheck`. */
export function requestChecker(
  run: (name: CheckName, args: readonly unknown[]) => unknown,
): RequestChecker {
  return ((name, ...args) => Promise.resolve(run(name, args))) as RequestChecker;
}

/**
 * Runs checks on the main thread, for requests that evaluate no expression. This avoids starting a thread and copying
 * the CIB.
 */
export const checkInline: RequestChecker = requestChecker(runRequestCheck);

const EXPRESSION_ATTRIBUTES = ['rsc-pattern', 'target-pattern', 'xpath'];
/** Verifying this many elements takes about 0.1 s. */
const INLINE_ELEMENTS_MAX = 20_000;

/** Returns true if the documents contain an expression, or are too large to verify on the main thread. */
export function isCostlyToVerify(...documents: readonly XmlElement[]): boolean {
  return documents.some((document) => {
    const elements = [document];
    for (const { attributes, children } of elements) {
      if (EXPRESSION_ATTRIBUTES.some((name) => name in attributes)) return true;
      if (elements.length + children.length > INLINE_ELEMENTS_MAX) return true;
      for (const child of children) if (child.kind === 'element') elements.push(child);
    }
    return false;
  });
}
