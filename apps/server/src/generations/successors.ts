/**
 * Which listed copies could still take the data from the last voter. A copy that is starting does not answer yet, and
 * neither does one that has stopped; but only the latter was seen in the cluster. Pure.
 */
import { hasLeader } from './machines.js';
import type { GenerationReport, Sighting } from './report.js';

export class Successors {
  /** The listed addresses at which a copy of this cluster has run. */
  #joined = new Set<string>();

  noteJoined(urls: readonly string[]): void {
    for (const url of urls) this.#joined.add(url);
  }

  /** Forgets the addresses that are no longer listed, since new copies may get them. */
  noteSurvey(sightings: readonly Sighting[], clusterId: string): void {
    const joined = sightings.filter(
      ({ url, generation, isUnlisted }) =>
        !isUnlisted && (this.#joined.has(url) || generation?.clusterId === clusterId),
    );
    this.#joined = new Set(joined.map(({ url }) => url));
  }

  among(listed: readonly Sighting[], own: GenerationReport): string[] {
    const mayJoin = ({ url, machine, generation, isUnresolved }: Sighting): boolean => {
      if (machine === undefined) return !isUnresolved && !this.#joined.has(url);
      if (generation === undefined) return true;
      return (
        generation.processId !== own.processId && (generation.clusterId === own.clusterId || !hasLeader(generation))
      );
    };
    return listed.filter(mayJoin).map(({ url }) => url);
  }
}
