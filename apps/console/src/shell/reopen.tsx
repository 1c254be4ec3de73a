// Offers to open the page again if it may soon lose the cluster, or has lost it.
import type { ClusterState } from '@understudy/client';
import { ENDPOINTS, IS_DIRECT, isHome } from '../session/endpoints.js';
import { lastPicture } from '../session/session.js';
import { Notice } from '../ui/states.js';

export function Reopen() {
  const origin = IS_DIRECT && lastPicture.value && placeToReopen(lastPicture.value.state);
  if (!origin) return null;
  return (
    <Notice tone="warn" title="The machines have changed since this page was loaded.">
      <p>
        It cannot connect to all of them.{' '}
        <a href={`${origin}/console${location.hash}`} onClick={origin === location.origin ? reload : undefined}>
          Open it at {origin}
        </a>
      </p>
    </Notice>
  );
}

/** A link to the page's own address would load nothing. */
function reload(event: Event): void {
  event.preventDefault();
  location.reload();
}

/**
 * The page can connect only to machines that its content policy names, and they accept it only while the machine that
 * served it belongs to the cluster. If that leaves fewer than a quorum, this is the origin of a voter that answers:
 * the page's own, if possible.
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
  return candidates.find(isHome) ?? candidates.find((url) => url.startsWith(`${location.protocol}//`));
}
