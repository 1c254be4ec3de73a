/** The URLs of machines. */

const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/** The form in which URLs are stored and compared: always with the port, even if it is the default. */
export function canonicalUrl({ protocol, hostname, port }: URL): string {
  return `${protocol}//${hostname}:${port === '' ? DEFAULT_PORTS[protocol] : port}`;
}

export function sameUrls(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((url) => b.includes(url));
}

/** The host of a URL, without the brackets of an IPv6 address; empty for a unix socket. */
export function hostOf(url: string): string {
  return url.startsWith('http') ? new URL(url).hostname.replace(/^\[|\]$/g, '') : '';
}

/** @param host as it is written in a URL */
export function withHost(url: string, host: string): string {
  return url.replace(/(?<=:\/\/).*(?=:\d+$)/, host);
}

/** Whether the host stands for all interfaces, so that the URL can be listened on but not dialled. */
export function isWildcard(url: string): boolean {
  return ['0.0.0.0', '::'].includes(hostOf(url));
}
