// The chart in the lab: the first half of the random sequences.
import { sized } from '@understudy/testbed';
import { seedNames } from '../../src/lab/catalogue.js';
import { describeLab } from '../describe-lab.js';

describeLab(seedNames(sized({ smallest: 2, full: 25 })));
