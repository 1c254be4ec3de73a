// The code that reads and writes the files of a stopped member. It is imported only by commands that need it.
export {
  checkRestore,
  findStoppedMember,
  inspectSalvage,
  inspectSurvivor,
  ownerOfArchive,
  recoverSurvivor,
  restoreSnapshot,
  salvageSurvivor,
} from '@understudy/data-dir';
