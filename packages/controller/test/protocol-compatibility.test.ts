/** Tests that a member ignores what a later release has added to the commands. */
import t from 'tap';
import { decodeClusterCommand, encodeClusterCommand } from '#src/command-codec.js';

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
