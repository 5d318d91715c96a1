/** Reads an alert event from the environment variables that are passed to every alert program. */
type Variables = Readonly<Record<string, string | undefined>>;

export type AlertProgramEvent = {
  /** A one-sentence summary without a final period. */
  readonly summary: string;
  /** The lines that follow the summary of an incident. */
  readonly details: string | undefined;
  /** All variables, keyed by name without the `CRM_alert_` prefix, such as `kind`, `node` and `desc`. */
  readonly facts: Readonly<Record<string, string>>;
};

const PREFIX = 'CRM_alert_';

export function readAlertProgramEvent(variables: Variables): AlertProgramEvent {
  const facts = Object.fromEntries(
    Object.entries(variables)
      .filter(([name]) => name.startsWith(PREFIX))
      .map(([name, value = '']) => [name.slice(PREFIX.length), value]),
  );
  return { summary: summaryOf(facts), details: facts['details'], facts };
}

function summaryOf(facts: Readonly<Record<string, string | undefined>>): string {
  const { kind = '', node = '', desc = '', rsc = '', task = '' } = facts;
  switch (kind) {
    case 'node':
      return `node ${node} is ${desc}`;
    case 'resource':
      return `${rsc}: ${task} on ${node}: ${desc}`;
    case 'attribute':
      return `attribute ${facts['attribute_name'] ?? ''} on node ${node} is ${facts['attribute_value'] ?? 'no longer set'}`;
    default:
      return desc;
  }
}
