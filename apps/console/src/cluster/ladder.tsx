// The ladder, drawn: a rung for each role, a column for each zone. A click marks machines as failed, for a what-if.
import './ladder.css';
import { useSignal } from '@preact/signals';
import { Button } from '../ui/button.js';
import { count, plural } from '../ui/format.js';
import { Icon } from '../ui/icon.js';
import { foldedStandbys, type Machine, type Rung, votes } from './machines.js';
import { useMoves } from './use-moves.js';

const RUNGS: readonly (readonly [rung: Rung, title: string, duty: string, empty: string])[] = [
  ['lost', 'Down', 'cannot serve', ''],
  ['leader', 'Leader', 'orders writes', 'No leader'],
  ['voter', 'Voters', 'confirm writes', 'No other voter'],
  ['learner', 'Learners', 'keep a copy', 'No learner'],
  [
    'standby',
    'Standbys',
    'wait as spares',
    'No standby is available. A machine started with --cluster-dir or --join becomes one.',
  ],
];

/** With more zones there is one column, and each machine names its zone. */
const MAX_COLUMNS = 4;

interface Marking {
  /** The keys of the machines that are marked as failed. */
  readonly marked: ReadonlySet<string>;
  readonly onMark: (machines: readonly Machine[]) => void;
  readonly onOpen: (machine: Machine) => void;
}

export function Ladder({ machines, ...marking }: Marking & { readonly machines: readonly Machine[] }) {
  const root = useMoves();
  const expanded = useSignal<readonly Rung[]>([]);
  const zones = [...new Set(machines.map(({ zone }) => zone))].sort();
  return (
    <div
      ref={root}
      class="ladder"
      data-columns={zones.length <= MAX_COLUMNS || undefined}
      style={{ '--zones': zones.length }}
    >
      {zones.join('') !== '' && (
        <div class="zones">
          {zones.map((zone) => (
            <Zone key={zone} zone={zone} machines={machines.filter((each) => each.zone === zone)} {...marking} />
          ))}
        </div>
      )}
      {RUNGS.map(([rung, title, duty, empty]) => {
        const all = machines.filter((machine) => machine.rung === rung);
        const hidden = expanded.value.includes(rung) ? [] : foldedStandbys(all, rung === 'lost' ? 3 : 6);
        const here = all.filter((machine) => !hidden.includes(machine));
        const seats = rung === 'voter' ? machines.filter((each) => each.rung === 'lost' && votes(each)) : [];
        if (rung === 'lost' && here.length === 0) return null;
        return (
          <section key={rung} class="rung" data-rung={rung} aria-label={title}>
            <div class="rung-name">
              <h3>
                {(rung === 'lost' || rung === 'standby') && all.length > 1 ? `${title} (${count(all.length)})` : title}
              </h3>
              <span class="muted">{duty}</span>
            </div>
            <div class="places">
              {here.length + seats.length === 0 ? (
                <p class="muted">{empty}</p>
              ) : (
                zones.map((zone) => (
                  <div key={zone} class="place">
                    {here.map((each) => each.zone === zone && <Tile key={each.key} machine={each} {...marking} />)}
                    {seats.map((each) => each.zone === zone && <EmptySeat key={each.ref} machine={each} />)}
                  </div>
                ))
              )}
              {hidden.length > 0 && (
                <Button small onClick={() => (expanded.value = [...expanded.value, rung])}>
                  Show {plural(hidden.length, 'more standby')}
                </Button>
              )}
            </div>
          </section>
        );
      })}
    </div>
  );
}

function Zone({ zone, machines, marked, onMark }: Marking & { zone: string; machines: readonly Machine[] }) {
  return (
    <button
      type="button"
      class="zone"
      aria-pressed={machines.every(({ key }) => marked.has(key))}
      title="What if all of its machines fail?"
      onClick={() => onMark(machines)}
    >
      {zone === '' ? 'No zone' : `Zone ${zone}`}
    </button>
  );
}

function Tile({ machine, marked, onMark, onOpen }: Marking & { readonly machine: Machine }) {
  const { key, name, zone, role, rung, health } = machine;
  return (
    <div class="machine" data-machine={key} data-tone={health.tone}>
      <button
        type="button"
        aria-pressed={marked.has(key)}
        title={`What if ${name} fails?`}
        onClick={() => onMark([machine])}
      >
        <span class="machine-name">
          {marked.has(key) ? <Icon name="bolt" /> : rung === 'leader' && <Icon name="star" />}
          <bdi>{name}</bdi> {role !== rung && role !== 'none' && <small>{role}</small>}{' '}
          {zone !== '' && <small class="machine-zone">zone {zone}</small>}
        </span>{' '}
        <span class="health">{health.text}</span>
      </button>
      <Button
        kind="quiet"
        small
        icon="more"
        label={`Details and commands of ${name}`}
        onClick={() => onOpen(machine)}
      />
      {health.progress !== undefined && <progress aria-label={`Copy of ${name}`} value={health.progress} />}
    </div>
  );
}

/** A lost voter counts for the quorum until another machine has its vote. */
function EmptySeat({ machine }: { readonly machine: Machine }) {
  return (
    <p class="seat muted">
      <span>
        <bdi>{machine.name}</bdi> is down
      </span>
    </p>
  );
}
