// The chart in the lab: each scenario. `pnpm lab` runs single ones.
import { SCENARIO_NAMES } from '../../src/lab/catalogue.js';
import { describeLab } from '../describe-lab.js';

describeLab(SCENARIO_NAMES);
