export { migrateStoredData, type StoredDataPlaces } from './migrate.ts';
