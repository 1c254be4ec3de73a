// Where the page may connect: to the address that served it, and to the machines that its content policy names.

/** With the path prefix of a reverse proxy, if there is one. */
export const HOME = `${location.origin}${location.pathname.replace(/\/console(\/(index\.html)?)?$/, '')}`;

const named = document.querySelector<HTMLMetaElement>('meta[name=machines]')?.content.match(/http\S+/g) ?? [];

/** A person who is told `127.0.0.1` often types `localhost`. */
export function isHome(url: string): boolean {
  const plain = (origin: string): string => origin.replace('//localhost', '//127.0.0.1');
  return plain(url) === plain(HOME);
}

/** The client URLs of the cluster's machines when the page was loaded. A page with TLS never leaves it. */
export const MACHINES = named.filter((url) => location.protocol === 'http:' || url.startsWith('https:'));

export const ENDPOINTS = [HOME, ...MACHINES.filter((url) => !isHome(url))];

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
