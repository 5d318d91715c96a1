/** Tests how `crm setup service` tells a unit from a command. */
import t from 'tap';
import { parseProbeOutput } from '#src/change/nodes.js';
import {
  findAmbiguityErrors,
  parseServiceProgram,
  readProgramFacts,
} from '#src/workloads/units/program.js';

void t.test('a command that is only the name of a unit is refused', (t) => {
  const errors = (service: string, output: string): readonly string[] =>
    findAmbiguityErrors(parseServiceProgram(service, 'root'), [
      readProgramFacts('haone', parseProbeOutput('')),
      readProgramFacts('hatwo', parseProbeOutput(output)),
    ]);
  const namesake = 'namesake=/usr/sbin/nginx';
  t.match(errors('nginx', namesake), [/nginx\.service for the unit, or \/usr\/sbin\/nginx to/]);
  t.same(errors('nginx -c /srv/nginx.conf', namesake), []);
  t.same(errors('nginx', ''), []);
  t.end();
});
