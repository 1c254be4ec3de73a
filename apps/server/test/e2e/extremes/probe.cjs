// Is loaded into a server. Node then reports the memory limit of a container, and the CPU time of each long turn of the
// event loop is appended to a file, in milliseconds. CPU time does not grow on a busy machine, as elapsed time would.
const { appendFileSync } = require('node:fs');
const { isMainThread } = require('node:worker_threads');

const LEAST_TURN_MS = 50;

function usedMs() {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

if (isMainThread) {
  process.constrainedMemory = () => Number(process.env.CONTAINER_BYTES);
  let beforeMs = usedMs();
  setInterval(() => {
    const turnMs = usedMs() - beforeMs;
    beforeMs += turnMs;
    if (turnMs >= LEAST_TURN_MS) appendFileSync(process.env.TURNS_FILE, `${Math.round(turnMs)}\n`);
  }, 10).unref();
}
