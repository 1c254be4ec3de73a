export type { DatabaseState } from '../state/contracts.js';
