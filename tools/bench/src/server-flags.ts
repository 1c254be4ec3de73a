/** Flags for both servers. */

/** They log nothing during a measurement. */
export const QUIET: readonly string[] = ['--log-level=error'];

/** The same, with room for gigabytes. */
export const LARGE: readonly string[] = [...QUIET, `--quota-backend-bytes=${8 * 1024 ** 3}`];

/** The same, for loads that write as much as the disk takes. */
export const HUGE: readonly string[] = [...QUIET, `--quota-backend-bytes=${32 * 1024 ** 3}`];
