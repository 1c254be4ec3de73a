import { expect, it } from 'vitest';
import { Successors } from '../../src/generations/successors.js';
import { down, leader, sightingOf, standby, urlOf, voter } from './reports.js';

const OWN = voter('a');

it('the last voter waits for copies that start, and not for stopped copies or another cluster', () => {
  const successors = new Successors();
  successors.noteJoined([urlOf('stopped'), urlOf('restarted')]);
  const listed = [OWN, down('stopped'), down('new'), standby('restarted'), leader('rival')].map(sightingOf);
  expect(successors.among(listed, OWN)).toEqual([urlOf('new'), urlOf('restarted')]);
});

it('an address that was unlisted in between belongs to a new copy', () => {
  const successors = new Successors();
  successors.noteSurvey([sightingOf(standby('b'))], 'old');
  expect(successors.among([down('b')], OWN)).toEqual([]);
  successors.noteSurvey([], 'old');
  expect(successors.among([down('b')], OWN)).toEqual([urlOf('b')]);
});
