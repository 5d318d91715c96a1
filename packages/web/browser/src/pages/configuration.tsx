/** The configuration, its problems, and its history. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { CibVersionRecord } from '@holdfast/ipc';
import { pathOf, useQuery } from '../api.ts';
import { Card, Icon, type PageProps, Text, When } from '../parts.tsx';

type Configuration = {
  readonly text: string;
  readonly findings: readonly string[];
  readonly versions: readonly CibVersionRecord[];
};
type Difference = readonly { readonly before: string | null; readonly after: string | null }[];

function Changes({ from, to }: { readonly from: string; readonly to: string }): VNode {
  return (
    <When loaded={useQuery<Difference>(pathOf('difference', { from, to }), undefined)}>
      {(objects) =>
        objects.length === 0 ? (
          <p class="muted">No visible difference.</p>
        ) : (
          objects.map(({ before, after }) => (
            <>
              {before && <pre class="removed">{before.replace(/^/gm, '- ')}</pre>}
              {after && <pre class="added">{after.replace(/^/gm, '+ ')}</pre>}
            </>
          ))
        )
      }
    </When>
  );
}

function Version({
  version,
  previous,
}: {
  readonly version: CibVersionRecord;
  readonly previous: CibVersionRecord | undefined;
}): VNode {
  const [isOpen, setOpen] = useState(false);
  const { name, at, user, node, words } = version;
  return (
    <details
      class="item"
      onToggle={(event) => {
        setOpen(event.currentTarget.open);
      }}
    >
      <summary>
        <b>{name}</b> {words.slice(0, 120)}{' '}
        <span class="muted">
          {at}
          {user && ` by ${user}`}
          {node && ` on ${node}`}
        </span>
      </summary>
      {isOpen &&
        (previous ? (
          <Changes from={previous.name} to={name} />
        ) : (
          <p class="muted">This is the oldest stored version.</p>
        ))}
    </details>
  );
}

export function ConfigurationPage({ view }: PageProps): VNode {
  return (
    <When loaded={useQuery<Configuration>('configuration', view.version)}>
      {({ text, findings, versions }) => (
        <>
          {findings.length > 0 && (
            <Card title="Warnings and errors">
              {findings.map((line) => (
                <p class="fact">
                  <Icon level={line.startsWith('ERROR') ? 'critical' : 'warning'} />
                  {line}
                </p>
              ))}
            </Card>
          )}
          <div class="columns">
            <Card title="Configuration">
              <Text>{text}</Text>
            </Card>
            <Card title="History">
              {versions.map((version, index) => (
                <Version key={version.name} version={version} previous={versions[index + 1]} />
              ))}
            </Card>
          </div>
        </>
      )}
    </When>
  );
}
