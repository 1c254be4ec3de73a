/** The kinds of runs. Each is a flag of the command line, and a module that exports a `simulator`. */

export const KINDS = {
  clusters: {
    module: new URL('../run.ts', import.meta.url),
    help: 'the Raft core, the log and the state, checked after every event; the default',
  },
  lives: {
    module: new URL('../lives/life.ts', import.meta.url),
    help: 'fleets of whole members and standbys, with an operator, in place of clusters',
  },
  corruption: {
    module: new URL('../corruption/run.ts', import.meta.url),
    help: 'whole servers whose states are corrupted while they run',
  },
  claims: {
    module: new URL('../claims/run.ts', import.meta.url),
    help: 'whole servers, and an operator who does whatever their status calls safe',
  },
  backups: {
    module: new URL('../backups/run.ts', import.meta.url),
    help: 'whole servers that back up to a faulty store, and restores that are compared with them',
  },
  generations: {
    module: new URL('../generations/run.ts', import.meta.url),
    help: 'the copies of an app, which lose their majority or split, and must come back as one',
  },
  operations: {
    module: new URL('../operations/run.ts', import.meta.url),
    help: 'whole servers under ordinary operations, in which no guard may do harm',
  },
  slowness: {
    module: new URL('../slowness/run.ts', import.meta.url),
    help: 'whole servers with slow disks and links, which must cost no lease and no read',
  },
  replicas: {
    module: new URL('../replicas/run.ts', import.meta.url),
    help: 'replicas of the library, which must apply each acknowledged command exactly once',
  },
  releases: {
    module: new URL('../replicas/releases/run.ts', import.meta.url),
    help: 'the deploys of a typed app, after which every replica must equal one plain object',
  },
  plain: {
    module: new URL('../plain-run.ts', import.meta.url),
    help: 'always three voters, 20 operations a second and ordinary limits: for measuring speed',
  },
} as const;

export type RunKind = keyof typeof KINDS;
