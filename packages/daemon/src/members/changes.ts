/** Lets a change to the hosts and a rehearsal look for each other on every member. */
import type { NodeMachine } from '@holdfast/node';
import type { MemberChanges, NodeDiagnostics } from './diagnostics.ts';

type Driver = {
  readonly parts: { readonly node: NodeMachine };
  readonly diagnostics: NodeDiagnostics;
};

const RESPONSE_MS_MAX = 5000;

/** Also brings the findings up to date. */
export async function surveyChanges({ parts, diagnostics }: Driver): Promise<MemberChanges> {
  const { view, config } = parts.node.controller;
  const members = view.kind === 'agreed' ? view.members : [];
  const responses = await Promise.all(
    members
      .flatMap((id) => config.names.get(id) ?? [])
      .map((node) =>
        diagnostics.call({ method: 'change.status', params: {} }, node, RESPONSE_MS_MAX),
      ),
  );
  const found = responses.flatMap((response) => (response.ok ? response.value : []));
  return {
    running: found.find(({ running }) => running !== null)?.running ?? null,
    isRehearsing: found.some(({ isRehearsing }) => isRehearsing),
  };
}
