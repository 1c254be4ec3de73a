// The pieces that a view is laid out with.
import './layout.css';
import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';

export type Tone = 'plain' | 'accent' | 'good' | 'warn' | 'bad';

interface PageProps {
  readonly title: string;
  readonly lead?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Page({ title, lead, actions, children }: PageProps) {
  return (
    <div class="stack">
      <div class="page-head">
        <div>
          <h1>{title}</h1>
          {lead && <p class="muted">{lead}</p>}
        </div>
        <div class="row">{actions}</div>
      </div>
      {children}
    </div>
  );
}

interface CardProps {
  readonly title?: ComponentChildren;
  readonly actions?: ComponentChildren;
  /** The content reaches the edges, as a table does. */
  readonly flush?: boolean;
  readonly children?: ComponentChildren;
}

export function Card({ title, actions, flush, children }: CardProps) {
  const id = useId();
  return (
    <section class="card" aria-labelledby={title ? id : undefined}>
      {(title || actions) && (
        <div class="card-head">
          {title && <h2 id={id}>{title}</h2>}
          <div class="row">{actions}</div>
        </div>
      )}
      <div class={flush ? 'card-flush' : 'card-body stack'}>{children}</div>
    </section>
  );
}

export function Badge({ tone, children }: { readonly tone?: Tone | undefined; readonly children: ComponentChildren }) {
  return (
    <span class="badge" data-tone={tone ?? 'plain'}>
      {children}
    </span>
  );
}

export type Fact = readonly [name: string, value: ComponentChildren];

const LONG_FACT = 18;

/** Facts without a value are left out. */
export function Facts({ items }: { readonly items: readonly Fact[] }) {
  const known = items.filter(([, value]) => value !== undefined && value !== false && value !== '');
  return (
    <dl class="facts">
      {known.map(([name, value]) => (
        <div key={name} class={typeof value === 'string' && value.length > LONG_FACT ? 'long' : undefined}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
