// The code that reads and writes the files of a stopped member. It is imported only by commands that need it.
export {
  checkRestore,
  findStoppedMember,
  inspectSurvivor,
  recoverSurvivor,
  restoreSnapshot,
} from '@understudy/data-dir';
