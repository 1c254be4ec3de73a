/** The lab runs only in the long tier. This notices at once if a section that it follows has moved. */
import { expect, it } from 'vitest';
import { blocksOf, HEADINGS } from '../src/lab/follow-manual.js';

it.each(HEADINGS)('the manual has commands for Kubernetes under "%s"', (heading) => {
  expect(blocksOf(heading, 'sh')).toMatch(/helm|kubectl/);
});
