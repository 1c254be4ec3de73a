import { it } from 'vitest';
import { takeTour } from './tour.js';

it('the quick tour of the README works again on the same data', { timeout: 900_000 }, () => takeTour(2));
