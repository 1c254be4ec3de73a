/** Steps that act on a release as a whole: stopping it, pausing it, rolling it back, reinstalling it and copying it. */
import { strict as assert } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CopyDepth, copyNamespace } from './namespace-copy.js';
import { CHART } from './release.js';
import { deleteClaims, deletePods, holding, newImage } from './steps.js';
import type { Trial } from './trial.js';

/** How long pods get to do what they must not do: bootstrap, turn ready, stop, or take another's place. */
const EXPOSURE_MS = 5000;

/** Scales to 0, loses the volumes of `lost`, and comes back by way of one replica. */
export function scaleToZero(trial: Trial, lost: number[] = []): Promise<void> {
  const { release } = trial;
  const replicas = release.pods.length;
  const action = async (): Promise<void> => {
    await release.scale(0);
    await release.stopped();
    if (lost.length > 0) await deleteClaims(release, lost);
    await release.scale(1);
    await release.started(0);
    await sleep(EXPOSURE_MS);
    await release.scale(replicas);
  };
  return trial.step(`${replicas} → 0 → 1 → ${replicas}, volumes lost: [${lost}]`, action, { isOutage: true });
}

/** A rollout that Helm does not check begins while a pod is Pending. Replacements stay Pending too. */
export function restartWhilePending(trial: Trial, ordinal: number): Promise<void> {
  const { release } = trial;
  const action = () =>
    holding(release, [...release.pods.keys()], async () => {
      await deletePods(release, [ordinal]);
      await release.shell('kubectl rollout restart statefulset/understudy');
      await sleep(EXPOSURE_MS);
    });
  return trial.step(`rolling restart while pod ${ordinal} is Pending`, action);
}

export function scaleWhilePending(trial: Trial, ordinal: number, replicas: number): Promise<void> {
  const { release } = trial;
  const action = () =>
    holding(release, [ordinal], async () => {
      await deletePods(release, [ordinal]);
      await release.scale(replicas);
      await sleep(EXPOSURE_MS);
    });
  return trial.step(`${release.pods.length} → ${replicas} while pod ${ordinal} is Pending`, action);
}

/** The automation resumes when the pods that were scaled away are gone, which needs a quorum. */
export function scaleWhilePaused(trial: Trial, replicas: number): Promise<void> {
  const { release } = trial;
  return trial.step(`${release.pods.length} → ${replicas} while paused`, async () => {
    await release.ctl('pause');
    await release.scale(replicas);
    await release.until(`there are ${replicas} pods`, () => release.pods.length === replicas);
    await release.ctl('resume');
  });
}

/** Rolls an upgrade back once it has stopped a pod. That also restores the replicas of Helm's previous revision. */
export async function rollBack(trial: Trial): Promise<void> {
  const { release } = trial;
  const before = release.pods.length;
  const { replicas } = JSON.parse(await release.shell('helm get values understudy --all -o json'));
  const action = async (): Promise<void> => {
    const last = release.lifeOf(before - 1);
    await newImage(release);
    await release.until('the last pod is replaced', () => release.lifeOf(before - 1) !== last);
    await release.shell('helm rollback understudy --force-conflicts');
  };
  const isOutage = Math.min(before, replicas) === 1;
  await trial.step(`rollback during an upgrade, ${before} → ${replicas}`, action, { isOutage });
}

export function reinstall(trial: Trial, lost: number[] = []): Promise<void> {
  const { release } = trial;
  const replicas = release.pods.length;
  const action = async (): Promise<void> => {
    const values = await release.shell('helm get values understudy -o json');
    await release.shell('helm uninstall understudy');
    await release.stopped();
    // The service gets a new address, which a running client would not look up for a while.
    await trial.writer.stop();
    if (lost.length > 0) await deleteClaims(release, lost);
    await release.shell(`helm install understudy ${CHART} --set replicas=${replicas} -f - <<'END'\n${values}\nEND`);
  };
  return trial.step(`uninstall and reinstall, volumes lost: [${lost}]`, action, { isOutage: true });
}

/** Someone deletes all keys in the copy, while the pods `away` of the original are Pending. */
export function runBesideCopy(trial: Trial, depth: CopyDepth, away: number[], forMs = EXPOSURE_MS): Promise<void> {
  const { release } = trial;
  return trial.step(`a copy with ${depth} in another namespace, pods away: [${away}]`, async () => {
    const copy = await copyNamespace(release, depth);
    try {
      await holding(release, away, async () => {
        if (away.length > 0) await deletePods(release, away);
        await sleep(forMs);
        await copy.ctl('del "" --prefix --dial-timeout=3s --command-timeout=3s').catch(() => undefined);
        const strangers = (await release.report(0)).members.filter(({ peerUrls }) =>
          String(peerUrls).includes(copy.namespace),
        );
        assert.deepEqual(strangers, [], 'pods of the copy are members of the original');
      });
    } finally {
      await copy.discard();
    }
  });
}
