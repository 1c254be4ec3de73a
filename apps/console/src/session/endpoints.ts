// Where the page may connect: to the address that served it, and to the machines that its content policy names.

/** With the path prefix of a reverse proxy, if there is one. */
export const HOME = `${location.origin}${location.pathname.replace(/\/console(\/(index\.html)?)?$/, '')}`;

const named = document.querySelector<HTMLMetaElement>('meta[name=machines]')?.content.match(/http\S+/g) ?? [];

/** A person who is told `127.0.0.1` often types `localhost`. */
export function isHome(url: string): boolean {
  const plain = (text: string): string => new URL(text).href.replace('//localhost', '//127.0.0.1');
  return URL.canParse(url) && plain(url) === plain(HOME);
}

/**
 * False behind a proxy or a tunnel. The machines' own addresses may then be unreachable, or those of something else, so
 * the page connects only to the address that served it.
 */
export const IS_DIRECT = named.some(isHome);

/** A page with TLS never leaves it. */
const isUsable = (url: string): boolean => location.protocol === 'http:' || url.startsWith('https:');

/** A proxy redirects a path prefix without its final slash, and a WebSocket follows no redirect. */
export const HOME_ENDPOINT = HOME === location.origin ? HOME : `${HOME}/`;

export const ENDPOINTS = [HOME_ENDPOINT, ...named.filter((url) => IS_DIRECT && !isHome(url) && isUsable(url))];

/** A browser hides why a WebSocket was refused. A plain request with the same origin gets the reason as text. */
export async function whyRefused(): Promise<string | undefined> {
  try {
    const response = await fetch(`${HOME}/version`, {
      method: 'POST',
      redirect: 'manual',
      signal: AbortSignal.timeout(2000),
    });
    return response.status === 403 || response.status === 503 ? (await response.text()).slice(0, 300) : undefined;
  } catch {
    return undefined;
  }
}
