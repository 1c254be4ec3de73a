export { type DatabaseCase, databaseCases } from './database-cases.js';
export { type StateCase, stateCases } from './state-cases.js';
export type { DatabaseHarness, StateHarness } from './tested-database.js';
