/** An id of a member or a registration, as messages and commands have it: 16 hexadecimal digits. */
export function formatId(id: number): string {
  return id.toString(16).padStart(16, '0');
}
