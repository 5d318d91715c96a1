export { migrateStoredData } from './migrate.ts';
