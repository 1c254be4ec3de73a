/** Checks whether an operator may give this member other peer URLs: yes, unless another member has one of them. */
import { type CheckResult, refuse } from '../rules/member-check.js';
import { type ClusterView, describeMember, findMember } from '../view/cluster-view.js';
import { checkPeerUrls } from './peer-urls.js';

export function checkUpdate(view: ClusterView, id: number, peerUrls: readonly string[]): CheckResult {
  if (findMember(view, id) === undefined) return refuse('not-found', `no ${describeMember({ id, name: '' })}`);
  return checkPeerUrls(view, peerUrls, id);
}
