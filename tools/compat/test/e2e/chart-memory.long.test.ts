// The chart in the lab: pods with a full store stay within their default memory limit.
import { sized } from '@understudy/testbed';
import { MEMORY_NAMES } from '../../src/lab/catalogue.js';
import { describeLab } from '../describe-lab.js';

describeLab(sized({ smallest: ['memory-large-values'], full: MEMORY_NAMES }));
