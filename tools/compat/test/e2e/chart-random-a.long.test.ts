// The chart in the lab: the first half of 50 random sequences.
import { seedNames } from '../../src/lab/catalogue.js';
import { describeLab } from '../describe-lab.js';

describeLab(seedNames(25));
