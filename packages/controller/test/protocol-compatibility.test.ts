/** Tests that a command is multicast only if all members support it. */
import t from 'tap';
import {
  decodeClusterCommand,
  encodeClusterCommand,
  isCommandSupported,
} from '#src/command-codec.js';
import type { ControllerState } from '#src/state.js';
import { multicastClusterCommand } from '#src/emit-effects.js';

/** Returns the effects of sending a command in a view that uses the given protocol version. */
function said(protocol: number): readonly string[] {
  const state = {
    view: { kind: 'agreed', id: '1.4', members: [1, 2] },
    config: {},
    protocol,
    effects: [],
  } as unknown as ControllerState;
  multicastClusterCommand(state, { kind: 'begin-term', term: 3 });
  return state.effects.map((effect) => (effect.kind === 'note' ? effect.text : effect.kind));
}

void t.test('a command is not sent to members that do not support it', (t) => {
  t.same(said(2), ['multicast']);
  t.same(said(3), ['multicast']);
  t.match(said(1), [/"begin-term" was not sent: .* protocol version 1; upgrade Holdfast/]);
  t.ok(
    isCommandSupported(2, { kind: 'goodbye', node: 'a' as never }),
    'the commands of 0.1.0 are supported',
  );
  t.end();
});

void t.test('unknown commands and unknown fields are ignored', (t) => {
  const encode = (command: object): Uint8Array =>
    encodeClusterCommand({ view: '1.4', command } as unknown as Parameters<
      typeof encodeClusterCommand
    >[0]);
  t.equal(decodeClusterCommand(encode({ kind: 'of-tomorrow' })), undefined);
  t.equal(decodeClusterCommand(encode({ kind: 'constructor' })), undefined);
  t.match(decodeClusterCommand(encode({ kind: 'begin-term', term: 3, mood: 'good' })), {
    command: { kind: 'begin-term', term: 3 },
  });
  t.end();
});
