/** The scenarios of the bugs that the simulator has found. */
import { readdirSync, readFileSync } from 'node:fs';
import type { ScenarioFile } from '#src/scenario/file.js';

const DIRECTORY = new URL('../../scenarios/', import.meta.url);

export const SCENARIOS = readdirSync(DIRECTORY).map((file) => {
  const text = readFileSync(new URL(file, DIRECTORY), 'utf8');
  return { file, text, scenario: JSON.parse(text) as ScenarioFile };
});
