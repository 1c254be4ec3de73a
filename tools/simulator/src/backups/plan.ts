/** The plan of a backup run: a cluster, and rounds that each have one incident under some hazards. Plain data. */

import { Random } from '../random.js';
import type { PlannedRound } from '../runs/simulator.js';

/** Conditions that last for a part of a round. */
export const HAZARDS = [
  'store-outage',
  'flaky-store',
  'lost-acknowledgements',
  'slow-store',
  'late-puts',
  'bucket-lock',
  'missing-mount',
  'clock-ahead',
  'clock-behind',
  'partition',
  'pause',
  'machine-down',
  'idle',
] as const;
export type Hazard = (typeof HAZARDS)[number];

export const INCIDENTS = [
  'none',
  'crash',
  'clean-stop',
  'backup-now',
  'lost-tail',
  'lifecycle-expiry',
  'damage',
  'drill',
  'clone',
  'disks-set-back',
  'recover',
  'disaster',
] as const;
export type Incident = (typeof INCIDENTS)[number];

export const INTERVAL_MS = 1_000;

export interface BackupSetup {
  readonly seed: number;
  readonly voters: number;
  readonly fullIntervalMs: number;
  readonly retentionMs: number;
  readonly isEncrypted: boolean;
  /** The flag `--backup-restore-…` that production gets for the disasters after the last round. */
  readonly restoreBy: 'url' | 'timeline';
  readonly flags: readonly string[];
}

export interface Round extends PlannedRound {
  readonly hazards: readonly Hazard[];
  readonly incident: Incident;
}

export interface BackupPlan {
  readonly setup: BackupSetup;
  readonly faults: readonly Round[];
}

const ROUNDS = 6;
const HOUR_MS = 3_600_000;

export function backupPlanOf(seed: number): BackupPlan {
  const random = Random.of(seed, 'backups');
  return { setup: drawSetup(seed, random), faults: Array.from({ length: ROUNDS }, (_, at) => drawRound(at, random)) };
}

function drawSetup(seed: number, random: Random): BackupSetup {
  return {
    seed,
    voters: random.pick([1, 3]),
    fullIntervalMs: random.pick([8_000, 20_000, HOUR_MS]),
    retentionMs: random.pick([30_000, HOUR_MS]),
    isEncrypted: random.chance(0.3),
    restoreBy: seed % 2 === 0 ? 'url' : 'timeline',
    flags: [
      // Fewer heartbeats make a run cheaper.
      '--heartbeat-interval=200',
      ...(random.chance(0.5) ? [] : ['--snapshot-count=40', '--snapshot-catchup-entries=20']),
    ],
  };
}

function drawRound(at: number, random: Random): Round {
  const hazards = random.shuffled(HAZARDS).slice(0, random.pick([0, 1, 1, 2, 3]));
  return { at, seed: random.word(), hazards, incident: random.pick(INCIDENTS) };
}
