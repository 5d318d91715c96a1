/** Tests how `crm setup service` treats a command whose program a unit also runs. */
import t from 'tap';
import { parseProbeOutput } from '#src/change/nodes.js';
import {
  findRivalErrors,
  parseServiceProgram,
  readProgramFacts,
} from '#src/workloads/units/program.js';

void t.test('a command is refused if it would duplicate a unit', (t) => {
  const errors = (service: string, output: string): readonly string[] =>
    findRivalErrors(parseServiceProgram(service, 'root'), [
      readProgramFacts('haone', parseProbeOutput('')),
      readProgramFacts('hatwo', parseProbeOutput(output)),
    ]);
  const rival = 'rival=nginx.service /usr/sbin/nginx -g daemon on;';
  for (const command of ['nginx', '/usr/sbin/nginx', "nginx -g 'daemon on;'"])
    t.match(errors(command, rival), [/^hatwo: nginx\.service also runs \S*nginx, so/], command);
  t.same(errors('nginx -c /srv/nginx.conf', rival), []);
  t.same(errors('nginx.service', rival), []);
  t.same(errors('nginx', ''), []);
  t.same(errors('/bin/sleep infinity', 'rival=holdfast-resources.service /bin/sleep infinity'), []);
  t.end();
});
