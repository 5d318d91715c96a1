/** Parses the reports of the members. Only the daemon needs this entry point. */
import { parseJson } from '@holdfast/base';
import type { MemberReport, ReportName } from './report-schemas.ts';
import { reportValidator } from './validators.ts';

export type { MemberReport, ReportEntry, ReportName } from './report-schemas.ts';

/** Returns the report without unknown fields, or undefined if the text does not match its schema. */
export function parseReport<Name extends ReportName>(
  name: Name,
  text: string,
): MemberReport<Name> | undefined {
  const value = parseJson(text);
  return reportValidator(name)(value) ? (value as MemberReport<Name>) : undefined;
}
