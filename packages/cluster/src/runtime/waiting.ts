export { backoffMs, withTimeout } from '@understudy/waiting';
