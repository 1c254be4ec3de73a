/** Other machines: their addresses, their answers, and the cluster to which they belong. */

export { relationTo, whyUnexpected } from '../identity/compare.js';
export { reportsToFollow } from '../identity/followed-cluster.js';
export { type Identity, identityIn } from '../identity/identity.js';
export { asInitialDirectories } from '../identity/initial-directories.js';
export { type Destination, destinationsOf, dialTo } from '../net/addresses.js';
export type { Dial } from '../net/dial.js';
export { fetchAnswer } from '../net/fetch-json.js';
export { SecretTls } from '../net/secret-tls.js';
export { canonicalUrl, hostOf, isWildcard, sameUrls, withHost } from '../net/urls.js';
export type { MemberAnswer } from '../peers/ask-machine.js';
export { bareReport } from '../peers/cluster-memory.js';
export { type Answer, askCluster, findCluster, MEMBERS_PATH, reportsIn, survey } from '../peers/discovery.js';
export { fetchFrom } from '../peers/fetch-from.js';
export { explainFirstRelease } from '../peers/first-release.js';
export { type EndpointMember, PeerEndpoint } from '../peers/peer-endpoint.js';
export { MAX_LISTED_SECRETS } from '../peers/secret-proof.js';
