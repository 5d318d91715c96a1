import { accessSync } from 'node:fs';
import {
  INSTALLED_PROGRAMS,
  type InstalledProgram,
  installedAgentModule,
  installedFolder,
  installedProgram,
  installedVersion,
} from '@holdfast/base/installation';
import t from 'tap';

void t.test("a checkout contains all of Holdfast's threads, programs and directories", (t) => {
  for (const name of Object.keys(INSTALLED_PROGRAMS) as InstalledProgram[]) {
    t.doesNotThrow(() => {
      accessSync(installedProgram(name));
    }, name);
  }
  for (const path of [
    installedAgentModule('dummy'),
    `${installedFolder('agents/ocf')}/holdfast/dummy`,
    `${installedFolder('agents/sbin')}/fence_holdfast_ssh`,
  ]) {
    t.doesNotThrow(() => {
      accessSync(path);
    }, path);
  }
  t.match(installedVersion(), /^\d+\.\d+\.\d+/);
  t.end();
});
