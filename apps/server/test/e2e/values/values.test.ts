import { describeValues } from './describe-values.js';
import {
  absentFollower,
  killedCluster,
  killedFollower,
  overwrittenCache,
  pausedFollower,
  slowReaders,
} from './scenarios.js';

describeValues({ tls: false, turn: 0 }, [overwrittenCache, slowReaders, killedFollower, absentFollower]);
describeValues({ tls: true, turn: 2 }, [slowReaders, pausedFollower, killedCluster]);
