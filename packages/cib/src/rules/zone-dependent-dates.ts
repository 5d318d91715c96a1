/** Finds the dates whose meaning depends on the cluster's time zone. */
import { parseRuleDate } from './calendar.ts';
import { setCibClusterProperty } from '../change/edits.ts';
import type { CibFault } from '../fault.ts';
import { attributeFault } from '../read/context.ts';
import { readConfiguration, type Cib, type CibDocument } from '../read/read.ts';
import { TIME_ZONE_PROPERTY } from './time-zone.ts';
import { ruleElementsOf } from '../verify/rules.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

function isLocal(expression: XmlElement): boolean {
  const { start = '', end = '' } = expression.attributes;
  return (
    firstChild(expression, 'date_spec') !== undefined ||
    [start, end].some((date) => parseRuleDate(date, 0) !== parseRuleDate(date, 1))
  );
}

/** Returns the first date expression of a `<cib>` that has a `date_spec`, or a date without an offset. */
export function localDateExpression(cib: XmlElement): XmlElement | undefined {
  return ruleElementsOf(cib)
    .flatMap((rule) => childElements(rule, 'date_expression'))
    .find(isLocal);
}

export function verifyRuleTimeZone(cib: XmlElement): readonly CibFault[] {
  if (readConfiguration(cib).configuration.timeZone !== undefined) return [];
  const expression = localDateExpression(cib);
  const what = `a running cluster evaluates date rules in UTC unless it has a time zone; run crm configure property ${TIME_ZONE_PROPERTY}=ZONE, with a zone such as Europe/Berlin or UTC`;
  return expression === undefined ? [] : [attributeFault(expression, '', what, 'warning')];
}

/** Sets the time zone of a `<cib>`, unless it has one. */
export function withDefaultTimeZone(cib: XmlElement, zone: string): XmlElement {
  return readConfiguration(cib).configuration.timeZone === undefined
    ? setCibClusterProperty(cib, TIME_ZONE_PROPERTY, zone)
    : cib;
}

/** Sets the time zone of a `<cib>` only if it has none and a rule needs one. */
export function withRuleTimeZone(cib: XmlElement, zone: () => string): XmlElement {
  return localDateExpression(cib) === undefined ? cib : withDefaultTimeZone(cib, zone());
}

/** Returns the CIB of a file. If it sets no time zone, its rules use that of the host, as they do under Pacemaker. */
export function cibInHostTimeZone(
  { cib, root }: Pick<CibDocument, 'cib' | 'root'>,
  zone: () => string,
): Cib {
  const zoned = withRuleTimeZone(root, zone);
  return zoned === root ? cib : { ...cib, configuration: readConfiguration(zoned).configuration };
}
