/** The hash of a member's keys, for comparisons between members. */
import type { TestMember } from '@understudy/testbed';

/** It asks the member itself, which must be a voter. */
export async function hashOf({ clientUrl }: TestMember): Promise<{ hash: number; revision: string }> {
  const response = await fetch(`${clientUrl}/v3/maintenance/hashkv`, { method: 'POST', body: '{}', redirect: 'error' });
  if (!response.ok) throw new Error(`${clientUrl} gives no hash: ${await response.text()}`);
  const { hash, header } = (await response.json()) as { hash: number; header: { revision: string } };
  return { hash, revision: header.revision };
}
