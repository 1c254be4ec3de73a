// The chart in the lab: the second half of the random sequences.
import { sized } from '@understudy/testbed';
import { seedNames } from '../../src/lab/catalogue.js';
import { describeLab } from '../describe-lab.js';

describeLab(seedNames(50).slice(-sized({ smallest: 1, full: 25 })));
