/** The id of a lease as `ctl` prints it. */
export function leaseName(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16).padStart(16, '0');
}

/** Null if the text is no such id. */
export function leaseIdOf(name: string): bigint | null {
  return /^[0-9a-f]{1,16}$/i.test(name) ? BigInt.asIntN(64, BigInt(`0x${name}`)) : null;
}
