import { sized } from '@understudy/testbed';
import { describeValues } from './describe-values.js';
import {
  absentFollower,
  killedCluster,
  killedFollower,
  overwrittenCache,
  pausedFollower,
  slowReaders,
} from './scenarios.js';

const ROUND = [slowReaders, pausedFollower, killedFollower, absentFollower];
const rounds = Array.from({ length: sized({ smallest: 1, full: 5 }) }, () => ROUND).flat();

for (const tls of [false, true]) {
  for (const turn of [0, 1, 2]) describeValues({ tls, turn }, [overwrittenCache, ...rounds, killedCluster]);
}
