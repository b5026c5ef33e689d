import { plain } from '@lic/runtime/internal/text';
import { nowMs } from '../../page/clock.ts';
import { Badge } from '../../parts/blocks.tsx';
import { elapsedText } from '../../text/times.ts';
import type { Grant } from './grant-actions.ts';

/** Silence and holds matter from seconds on, since a lease may be shorter than a minute. */
const shortTimeText = (ms: number) => (ms < 120_000 ? `${Math.floor(ms / 1_000)} s` : elapsedText(ms));

const leftMsOf = (until: string) => Date.parse(until) - nowMs.value;

/** What a holder is doing, and what is special about its grant. */
export function GrantState({ grant }: { readonly grant: Grant }) {
  const { state, until, silentMs, takes, share, inGrace, overdraft, count, booked, fromBooking } = grant;
  const notes = [
    state === 'ending' && until === undefined && silentMs !== undefined && 'ending',
    state !== 'ending' && until && `${elapsedText(leftMsOf(until))} left`,
    takes && `${takes.count} from ${takes.feature}`,
    booked !== undefined && `${count} of ${booked} unused`,
    fromBooking && 'from a booking',
    share && 'shared',
    inGrace && 'grace period',
    overdraft && 'overdraft',
  ];
  const note = plain(notes.filter(Boolean).join(', '));
  return (
    <>
      {conditionOf(grant)} {note && <small title={note}>· {note}</small>}
    </>
  );
}

function conditionOf({ state, until, silentMs, idleMs, booked }: Grant) {
  if (state === 'ending' && until !== undefined)
    return <Badge tone="warning">Free in {shortTimeText(Math.max(1_000, leftMsOf(until)))}</Badge>;
  if (silentMs !== undefined) return <Badge tone="critical">Silent for {shortTimeText(silentMs)}</Badge>;
  if (idleMs !== undefined) return <Badge tone="warning">Idle for {elapsedText(idleMs)}</Badge>;
  if (state === 'borrowed') return <Badge tone="info">Borrowed</Badge>;
  if (state === 'active' && booked !== undefined) return <Badge tone="info">Booked</Badge>;
  if (state === 'lingering') return <Badge>Lingering</Badge>;
  return state === 'ending' ? <Badge tone="warning">Ending</Badge> : <span class="muted">Active</span>;
}
