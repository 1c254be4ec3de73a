/** Wraps a pure function, so that it runs again only when an argument differs from that of the previous call. */
export function keepLastResult<Args extends readonly unknown[], Result>(
  compute: (...args: Args) => Result,
): (...args: Args) => Result {
  let last: { readonly args: Args; readonly result: Result } | undefined;
  return (...args) => {
    if (last?.args.length !== args.length || last.args.some((arg, at) => arg !== args[at])) {
      last = { args, result: compute(...args) };
    }
    return last.result;
  };
}
