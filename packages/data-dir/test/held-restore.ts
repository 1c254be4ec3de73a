import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

/** Starts a process whose restore to `dataDir` never finishes. */
export async function holdRestore(dataDir: string): Promise<{ kill: () => Promise<void> }> {
  const script = join(import.meta.dirname, 'hold-restore.ts');
  const args = ['--import', import.meta.resolve('tsx'), '--conditions=@understudy/source', script, dataDir];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(child.stdout, 'data');
  return {
    async kill() {
      child.kill('SIGKILL');
      await once(child, 'close');
    },
  };
}
