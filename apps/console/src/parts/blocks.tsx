import type { NoticeSeverity } from '@lic/protocol';
import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import { Icon } from './icon.tsx';

export type Tone = NoticeSeverity | 'good';

export interface Parent {
  readonly children?: ComponentChildren;
}

interface CardProps extends Parent {
  readonly title: string;
  /** A line below the title. */
  readonly note?: ComponentChildren;
  /** Shown opposite the title. */
  readonly aside?: ComponentChildren;
  readonly isMarked?: boolean;
}

export function Card({ title, note, aside, isMarked, children }: CardProps) {
  const id = useId();
  return (
    <section class={isMarked ? 'card marked' : 'card'} aria-labelledby={id}>
      <div class="spread">
        <div class="card-title">
          <h2 id={id} tabIndex={-1}>
            {title}
          </h2>
          {note && <p class="muted">{note}</p>}
        </div>
        {aside}
      </div>
      {children}
    </section>
  );
}

export function Badge({ tone = 'neutral', children }: Parent & { readonly tone?: Tone | 'neutral' }) {
  return (
    <span class="badge" data-tone={tone}>
      {children}
    </span>
  );
}

/** With `isAlert` screen readers announce it as soon as it appears. */
export function Callout({ tone, isAlert, children }: Parent & { readonly tone: Tone; readonly isAlert?: boolean }) {
  return (
    <div class="callout" data-tone={tone} role={isAlert ? 'alert' : undefined}>
      <Icon name={tone} />
      <div>{children}</div>
    </div>
  );
}

interface BannerProps extends Parent {
  readonly tone: Tone;
  readonly title: string;
  readonly text: ComponentChildren;
}

/** A view's summary. The children are its details. */
export function Banner({ tone, title, text, children }: BannerProps) {
  return (
    <div class="banner" data-tone={tone}>
      <Icon name={tone} />
      <div>
        <h2>{title}</h2>
        <div>{text}</div>
      </div>
      {children}
    </div>
  );
}

/** One large number in a `<dl class="figures">`. The children explain it. */
export function Figure({ label, value, children }: Parent & { readonly label: string; readonly value: string }) {
  return (
    <div class="card">
      <dt>{label}</dt>
      <dd class="figure">{value}</dd>
      <dd>
        <small>{children}</small>
      </dd>
    </div>
  );
}
