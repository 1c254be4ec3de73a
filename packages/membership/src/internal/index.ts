/** For the other packages of Understudy. Any release may change these names. */
export { isStarting } from '../rules/down-time.js';
export { paceOf, staysSlow } from '../rules/pace.js';
