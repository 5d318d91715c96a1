/** Entry point of `npm run accept -- setup-service`, which runs the service recipe on two emulated machines. */
import { runMachineRows } from './machine-rows.ts';
import { installAndJoin } from './recipe-pair.ts';
import { RECIPE_ROWS_COUNT, recipeRows } from './recipe-rows.ts';

await runMachineRows({
  program: 'setup-service',
  count: RECIPE_ROWS_COUNT,
  install: installAndJoin,
  rows: recipeRows,
});
