export { EtcdDataError, type EtcdDataErrorCode } from './etcd-data-error.js';
export type { Change, EtcdState, Lease, Permission, Role, User } from './etcd-state.js';
export { type EtcdData, isEtcdData, type OpenOptions, openEtcdData } from './open-etcd-data.js';
export { type SnapshotSource, writeEtcdSnapshot } from './write-etcd-snapshot.js';
