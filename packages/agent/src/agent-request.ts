/** A runner's request to an agent, and the conversion of its parameters to the form that actions receive. */
import { fail, ok, type Result } from '@holdfast/base';
import { convertParameters, type Given, validParameters } from './check.ts';
import { describeParameterFault, type ParameterSpecs, type ParametersOf } from './parameters.ts';

export type Asked = {
  readonly task: string;
  readonly resource: string;
  /** The instance attributes and `CRM_meta_*` attributes in one flat map. */
  readonly parameters: Given;
};

type Readable<Specs> = {
  readonly parameters: ParametersOf<Specs>;
  readonly meta: Readonly<Record<string, string>>;
};

const META = 'CRM_meta_';

/**
 * Returns the converted parameters and the meta-attributes, or a single error message that lists all invalid
 * parameters.
 */
export function readActionParameters<Specs extends ParameterSpecs>(
  specs: Specs,
  given: Given,
  ignoresInvalid = false,
): Result<Readable<Specs>, string> {
  const converted = ignoresInvalid
    ? ok(validParameters(specs, given))
    : convertParameters(specs, given);
  if (!converted.ok) return fail(converted.fault.map(describeParameterFault).join('; '));
  const meta: Record<string, string> = {};
  for (const [name, value] of Object.entries(given)) {
    if (name.startsWith(META)) meta[name.slice(META.length)] = value;
  }
  // The cast is safe because the values were just validated against their specifications.
  return ok({ parameters: converted.value as ParametersOf<Specs>, meta });
}
