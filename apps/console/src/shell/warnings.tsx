// What every view must say: that the cluster is in trouble, or that the page may soon lose it.
import type { ClusterState } from '@understudy/client';
import { healthOf } from '../cluster/health.js';
import { Prose } from '../cluster/prose.js';
import { ENDPOINTS, IS_DIRECT, isHome } from '../session/endpoints.js';
import { href } from '../session/route.js';
import { picture } from '../session/session.js';
import { Notice } from '../ui/states.js';

export function Warnings({ isAtCluster }: { readonly isAtCluster: boolean }) {
  const { level, tone, sentence } = healthOf(picture());
  const successor = IS_DIRECT ? placeToReopen(picture().state) : undefined;
  return (
    <>
      {!isAtCluster && level !== 'Healthy' && (
        <Notice tone={tone} title={level}>
          <p>
            <Prose text={sentence} /> <a href={href('cluster')}>See what to do</a>
          </p>
        </Notice>
      )}
      {successor !== undefined && (
        <Notice tone="warn" title="The machines have changed since this page was loaded.">
          <p>
            It may not survive the next failure.{' '}
            <a href={`${successor}/console${location.hash}`}>Open it at {successor}</a>
          </p>
        </Notice>
      )}
    </>
  );
}

/**
 * The page can connect only to machines that its content policy names, and they accept it only while the machine that
 * served it belongs to the cluster. If that leaves fewer than a quorum, this is the origin of a voter that answers.
 */
function placeToReopen({ status, standbys, confirmed }: ClusterState): string | undefined {
  if (status === undefined || !confirmed) return undefined;
  const origins = (urls: readonly string[]): string[] =>
    urls.filter((url) => /^https?:\/\/[^[]/.test(url) && URL.canParse(url)).map((url) => new URL(url).origin);
  const machines = [...status.members, ...standbys];
  const belongs = standbys.length < status.standbys || machines.some(({ clientUrls }) => clientUrls.some(isHome));
  const voters = status.members.filter(({ role }) => role === 'voter');
  const isUnknown = (urls: string[]): boolean =>
    urls.length > 0 && !urls.some((url) => isHome(url) || ENDPOINTS.includes(url));
  const unknown = voters.filter(({ clientUrls }) => isUnknown(origins(clientUrls)));
  if (belongs && voters.length - unknown.length >= status.quorum) return undefined;
  const candidates = origins(voters.flatMap(({ answers, clientUrls }) => (answers ? clientUrls : [])));
  return candidates.find((url) => url.startsWith(`${location.protocol}//`));
}
