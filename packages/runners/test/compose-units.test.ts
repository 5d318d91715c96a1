import t from 'tap';
import { readUnitContainers } from '#src/systemd/compose-units.js';
import { startedContainers } from '#src/systemd/guards/containers.js';
import { parseShownProperties, UNIT_PROPERTIES } from '#src/systemd/unit-properties.js';

void t.test('a Compose unit is recognized through one script', async (t) => {
  const directory = t.testdir({ up: '#!/bin/sh\ndocker compose up -d\n' });
  for (const [command, expected] of [
    ['/usr/bin/docker compose up', true],
    ['/bin/sh -c cd /opt ; docker-compose up -d', true],
    [`${directory}/up now`, true],
    ['/usr/bin/env A=1 bash -e ./up', true],
    [`/usr/bin/tail -f ${directory}/up`, false],
    ['/bin/sh', false],
  ] as const) {
    const shown = `WorkingDirectory=${directory}\nExecStart={ path=x ; argv[]=${command} ; ignore_errors=no }`;
    const { isCompose } = await readUnitContainers(parseShownProperties(UNIT_PROPERTIES, shown));
    t.equal(isCompose, expected, command);
  }
});

void t.test("a unit's containers are identified as narrowly as its commands allow", (t) => {
  for (const [text, kind, value] of [
    ['/usr/bin/docker compose up -d', 'directory', '/opt/shop'],
    ['/bin/sh -c cd /opt/wiki && docker-compose up -d', 'directory', '/opt/wiki'],
    ['docker compose -f prod.yaml -f more.yaml up', 'file', '/opt/shop/prod.yaml'],
    ['docker compose -f prod.yaml \\\n  -p "till" up', 'project', 'till'],
    ['docker run -d --restart=always --name web -p 80:80 web', 'name', 'web'],
  ] as const)
    t.same(startedContainers(text, '/opt/shop'), [{ kind, value }], text);
  t.same(startedContainers('# docker run --name web web\ndocker compose ps', '/opt/shop'), []);
  t.end();
});
