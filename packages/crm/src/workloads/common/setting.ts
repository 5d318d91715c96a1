/**
 * The settings of a finished setup. They are read from the live configuration, because a record of the original
 * options would be wrong after any later change, such as a new address or a replaced disk.
 */
import { maskSecretsInMessage, ok, type Result, shellLine } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { findResourceElement, nvpairValue } from '@holdfast/crm-language';
import { checkUpdate, type PlannedUpdate } from './setting-updates.ts';
import type { AnswerValue, AnyAnswers, OptionKey } from './answers.ts';

export type Mismatch = {
  readonly current: AnswerValue | undefined;
  /** Replaces the option's value in the report. */
  readonly requested?: string;
  /** How to change the setting, as in `run crm …`. Undefined if the setup has to be removed first. */
  readonly fix?: string | undefined;
  /** Plans the change for `--update`, if that can make it. */
  readonly update?: (() => PlannedUpdate | Promise<PlannedUpdate>) | undefined;
};

/** The value is undefined if the setup has the requested setting. */
export type Comparison = Result<Mismatch | undefined, string>;

export type Setting<Value = string> = (requested: Value) => Comparison | Promise<Comparison>;

export type Settings<Answers> = {
  readonly [Key in OptionKey<Answers>]?: Setting<NonNullable<Answers[Key]>>;
};

export type FinishedSetup<Answers = AnyAnswers> = {
  readonly name: string;
  /** An option that is neither here nor in `unstored` counts as not set. */
  readonly settings: Settings<Answers>;
  /** The options that leave no setting behind, such as the source of the first copy. */
  readonly unstored: readonly OptionKey<Answers>[];
  /** `--update` changes these options first, in this order. */
  readonly updatedFirst?: readonly OptionKey<Answers>[];
};

export const EQUAL: Comparison = ok(undefined);

type ValueOptions<Value> = {
  readonly normalize?: (value: Value) => string | number;
  readonly fix?: ((requested: Value) => string) | undefined;
  readonly update?: ((requested: Value) => PlannedUpdate | Promise<PlannedUpdate>) | undefined;
};

export function valueSetting<Value extends AnswerValue = string>(
  current: NoInfer<Value> | undefined,
  { normalize = String, fix, update }: ValueOptions<NoInfer<Value>> = {},
): Setting<Value> {
  return (requested) =>
    current !== undefined && normalize(current) === normalize(requested)
      ? EQUAL
      : ok({ current, fix: fix?.(requested), update: update && (() => update(requested)) });
}

export function checkSetting(cib: XmlElement, id: string): Setting {
  return valueSetting(metaOf(cib, id, 'service-check') ?? 'none', {
    fix: (check) =>
      check === 'none'
        ? `run crm resource meta ${id} delete service-check`
        : setAdvice('meta', id, 'service-check')(check),
    update: (check) => ok(checkUpdate(id, check)),
  });
}

export function setAdvice(
  kind: 'param' | 'meta',
  id: string,
  name: string,
): (value: string) => string {
  // A command with a masked secret would store the mask if it were pasted.
  return (value) =>
    maskSecretsInMessage(value) === value
      ? `run ${shellLine('crm', 'resource', kind, id, 'set', name, value)}`
      : editAdvice(id)();
}

export function moveAdvice(id: string, network: string): string {
  return `run ${shellLine('crm', 'setup', 'update', id, '--replication-network', network)}`;
}

export function editAdvice(...ids: readonly string[]): () => string {
  return () => `run crm configure edit ${ids.join(' ')}`;
}

/** Returns the type of the resource's agent, if it is one of Holdfast's. */
export function agentOf(cib: XmlElement, id: string): string | undefined {
  const attributes = findResourceElement(cib, id)?.attributes;
  return attributes?.['provider'] === 'holdfast' ? attributes['type'] : undefined;
}

export function parameterOf(cib: XmlElement, id: string, name: string): string | undefined {
  const resource = findResourceElement(cib, id);
  return resource && nvpairValue(resource, 'instance_attributes', name);
}

export function metaOf(cib: XmlElement, id: string, name: string): string | undefined {
  const resource = findResourceElement(cib, id);
  return resource && nvpairValue(resource, 'meta_attributes', name);
}
