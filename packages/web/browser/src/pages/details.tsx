/** The pages of one resource and of one node. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { NodeDetails, ResourceDetails, ResourceRow } from '#src/dashboard/types.js';
import { pathOf, useQuery } from '../api.ts';
import {
  ActionButton,
  Badge,
  Card,
  Link,
  moment,
  type PageProps,
  placesText,
  STATE_LEVELS,
  Table,
  Text,
  When,
} from '../parts.tsx';
import { IfItFailed } from './picture.tsx';

function Details({
  details,
  title,
}: {
  readonly details: NodeDetails;
  readonly title: string;
}): VNode {
  const operations = details.operations.map(([atMs, ...cells]) => [moment(Number(atMs)), ...cells]);
  return (
    <>
      <Card title="Explanation">
        <Text>{details.explanation}</Text>
      </Card>
      <div class="columns">
        <Card title={title}>
          <Table columns={['Name', 'Value']} rows={details.parameters} />
        </Card>
        <Card title="Constraints">
          <div class="excerpt" tabIndex={0}>
            <Text>{details.constraints}</Text>
          </div>
        </Card>
      </div>
      <Card title="Operations">
        <Table
          columns={['Time', 'Resource', 'Operation', 'Node', 'Result', 'Duration']}
          rows={operations}
        />
      </Card>
    </>
  );
}

function ResourceActions({
  view,
  act,
  id: resource,
  row,
}: PageProps & { readonly row: ResourceRow | undefined }): VNode {
  const targets = view.nodes.filter(
    ({ name, state }) =>
      state === 'online' &&
      !row?.places.some(({ node, role }) => node === name && role !== 'Unpromoted'),
  );
  const [chosen, choose] = useState('');
  const node = (targets.find(({ name }) => name === chosen) ?? targets[0])?.name;
  const button = (name: string, label: string): VNode => (
    <ActionButton act={act} action={{ name, resource }}>
      {label}
    </ActionButton>
  );
  return (
    <>
      {button('start', 'Start')}
      {button('stop', 'Stop')}
      {act && targets.length > 1 && (
        <select
          aria-label="Target node"
          value={node}
          onChange={(event) => {
            choose(event.currentTarget.value);
          }}
        >
          {targets.map(({ name }) => (
            <option>{name}</option>
          ))}
        </select>
      )}
      {node !== undefined && (
        <ActionButton act={act} action={{ name: 'move', resource, node }}>
          Move to {node}
        </ActionButton>
      )}
      {button('clear', 'Clear moves')}
      {button('cleanup', 'Clean up')}
      {row?.isMaintenance
        ? button('resource-ready', 'End maintenance')
        : button('resource-maintenance', 'Maintenance')}
    </>
  );
}

export function ResourcePage(props: PageProps): VNode {
  const { view, id } = props;
  const [log, setLog] = useState<string>();
  const loaded = useQuery<ResourceDetails>(pathOf('resource', { id, log }), view);
  const row = view.resources.find((each) => each.id === id);
  const exists = row !== undefined || loaded.value !== undefined;
  return (
    <>
      <Card title={`Resource ${id}`} tools={exists && <ResourceActions {...props} row={row} />}>
        {row && (
          <p>
            <Badge level={STATE_LEVELS[row.state]}>{row.state}</Badge>{' '}
            {row.places.length > 0 && `on ${placesText(row.places)}`}{' '}
            <span class="muted">· {row.kind}</span>
            {row.top !== id && (
              <>
                {' '}
                · part of <Link page="resource" id={row.top} />
              </>
            )}
          </p>
        )}
        {row?.description && <p>{row.description}</p>}
      </Card>
      <When loaded={loaded}>
        {(details) => (
          <>
            <Details details={details} title="Parameters" />
            <Card title="Agent output">
              {log ? (
                <Text>{details.log}</Text>
              ) : (
                <button
                  onClick={() => {
                    setLog('1');
                  }}
                >
                  Show the log
                </button>
              )}
            </Card>
          </>
        )}
      </When>
    </>
  );
}

export function NodePage({ view, id, act }: PageProps): VNode {
  const loaded = useQuery<NodeDetails>(pathOf('node', { id }), view);
  const node = view.nodes.find(({ name }) => name === id);
  const button = (name: string, label: string): VNode => (
    <ActionButton act={act} action={{ name, node: id }}>
      {label}
    </ActionButton>
  );
  const tools = node && (
    <>
      {node.isStandby ? button('online', 'Bring online') : button('standby', 'Standby')}
      {node.isMaintenance
        ? button('node-ready', 'End maintenance')
        : button('node-maintenance', 'Maintenance')}
    </>
  );
  return (
    <>
      <Card title={`Node ${id}`} tools={tools}>
        {node && (
          <>
            <p>
              <Badge level={STATE_LEVELS[node.state]}>{node.state}</Badge>
            </p>
            <IfItFailed view={view} node={node} />
          </>
        )}
      </Card>
      <When loaded={loaded}>{(details) => <Details details={details} title="Attributes" />}</When>
    </>
  );
}
