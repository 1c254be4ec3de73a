export { deferred } from '@understudy/waiting';
