export { type DatabaseCase, databaseCases } from './database-cases.js';
export type { DatabaseHarness } from './tested-database.js';
