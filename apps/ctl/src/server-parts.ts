// The code that reads and writes the files of a stopped member. It is imported only by commands that need it.
export {
  checkRestore,
  findStoppedMember,
  ownerOfArchive,
  restoreSnapshot,
} from '@understudy/data-dir';
export { checkLog, inspectRecovery, peerUrlsInFolder, recover } from '@understudy/data-dir/internal';
