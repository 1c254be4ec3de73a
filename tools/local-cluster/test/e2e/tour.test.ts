import { it } from 'vitest';
import { takeTour } from './tour.js';

it('the quick tour of the README works to its end', { timeout: 480_000 }, () => takeTour(1));
