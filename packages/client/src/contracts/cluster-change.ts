// The error for everything that ends because the endpoints no longer lead to the same cluster.
import { withJsonIds } from '@understudy/protocol/internal';
import { ClientError, type ClientErrorCode, type ClusterChange } from './client-error.js';

export function otherCluster(endpoint: string, expectedId: number, foundId: number): ClientError {
  const message = `${endpoint} belongs to cluster ${hexId(foundId)}, not to cluster ${hexId(expectedId)}`;
  return changeError(message, endpoint, { reason: 'other-cluster', expectedId, foundId });
}

export function rolledBack(endpoint: string, id: number, from: number, to: number): ClientError {
  const message = `the revision of cluster ${hexId(id)} went back from ${from} to ${to}: its data was restored or replaced`;
  return changeError(message, endpoint, { reason: 'rolled-back', expectedId: id, foundId: id });
}

/** The same change, with the code on which a program already reads again or gives up its lease. */
export function withCode(code: ClientErrorCode, change: ClientError): ClientError {
  return new ClientError(code, change.message, change);
}

function changeError(message: string, endpoint: string, clusterChange: ClusterChange): ClientError {
  return new ClientError('FAILED_PRECONDITION', message, {
    outcome: 'not-applied',
    endpoint,
    clusterChange: withJsonIds(clusterChange),
  });
}

function hexId(id: number): string {
  return id.toString(16).padStart(16, '0');
}
