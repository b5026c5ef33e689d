import { plain } from '@lic/runtime/internal/text';
import { nowMs } from '../page/clock.ts';
import { connection } from '../page/connection.ts';
import { linkTo } from '../page/route.ts';
import { dayOf, momentTexts, timeText, userZone } from '../text/times.ts';

/** An untrusted name. Its hidden characters are shown, and its direction does not affect the text around it. */
export function Name({ text }: { readonly text: string }) {
  return <bdi>{unbroken(plain(text))}</bdi>;
}

/** Keeps each address and date on one line, with its punctuation. Browsers would break them after a hyphen or a slash. */
function unbroken(text: string) {
  return text.split(/(\(?\b(?:[a-z]{2,5}:\/\/[\w.:[\]-]+|\d{4}-\d\d-\d\d\b)[).,;:]*)/).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : (
      <span key={index} class="unbroken">
        {part}
      </span>
    ),
  );
}

/** A user, who links to the user's page. */
export function User({ user }: { readonly user: string }) {
  if (!connection.current.me.seesNames) return <span class="muted">Name hidden</span>;
  return (
    <a href={linkTo('user', { name: user })} title={plain(user)}>
      <b>
        <Name text={user} />
      </b>
    </a>
  );
}

/** A host. It stays on one line, and its tooltip has all of a name that is cut short. */
export function Host({ host }: { readonly host: string }) {
  if (!connection.current.me.seesNames) return null;
  return (
    <bdi class="host" title={plain(host)}>
      {plain(host)}
    </bdi>
  );
}

/** A user and the host, in one cell. */
export function Person({ user, host }: { readonly user: string; readonly host: string }) {
  return (
    <>
      <User user={user} />{' '}
      <small>
        <Host host={host} />
      </small>
    </>
  );
}

/** A feature that links to its page, or to `href`. */
export function Feature({
  feature,
  version,
  href = linkTo('feature', { name: feature, version }),
}: {
  readonly feature: string;
  readonly version?: string;
  readonly href?: string;
}) {
  return (
    <a href={href}>
      <b>
        <Name text={feature} />
      </b>{' '}
      <small>{plain(version ?? '')}</small>
    </a>
  );
}

/** A server's message, in which commands are enclosed in backticks. */
export function Message({ text }: { readonly text: string }) {
  const parts = plain(text.replaceAll('\n', ' ')).split(/`([^`]+)`/);
  return <>{parts.map((part, index) => (index % 2 === 0 ? unbroken(part) : <code key={index}>{part}</code>))}</>;
}

interface MomentProps {
  readonly at: string | number;
  /** For dense lists, with UTC only in the tooltip. `short` is the time of day for today, and else only the day. */
  readonly length?: 'local' | 'short';
  readonly hasWeekday?: boolean;
}

/** A time in the user's zone, with UTC beside it. */
export function Moment({ at, length, hasWeekday }: MomentProps) {
  const date = new Date(at);
  const ms = date.getTime();
  const { local, utc } = momentTexts(ms);
  const isToday = dayOf(date) === dayOf(new Date(nowMs.value));
  const text = length === 'short' ? timeText(ms, isToday ? 'time' : 'date', userZone) : local;
  return (
    <time dateTime={date.toISOString()} title={length && `${local} (${utc})`}>
      <span>{hasWeekday ? `${timeText(ms, 'dayName', userZone)} ${text}` : text}</span>{' '}
      {length === undefined && <small>({utc})</small>}
    </time>
  );
}
