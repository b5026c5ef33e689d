import { endingText, fullText, type SiteTriad, triadHealths } from '@lic/protocol/internal/api';
import { plain } from '@lic/runtime/internal/text';
import { useEffect, useState } from 'preact/hooks';
import { nowMs } from '../../page/clock.ts';
import { useQuery } from '../../page/use-answer.ts';
import { Badge, Card } from '../../parts/blocks.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Message, Name } from '../../parts/texts.tsx';
import { countText } from '../../text/numbers.ts';
import { timeText } from '../../text/times.ts';
import { endingSoonMs } from '../seats/availability.ts';

/** Other triads cause no event in this triad's stream. */
const refreshMs = 10_000;

const columns: readonly Column<SiteTriad>[] = [
  { title: 'Vendor', kind: 'name', cell: (triad) => <Vendor triad={triad} /> },
  { title: 'Health', kind: 'state', cell: (triad) => <Health triad={triad} /> },
  {
    title: 'Full features',
    cell: (triad) => (triad.fullCount > 0 ? <Name text={fullText(triad)} /> : <None triad={triad} />),
  },
  {
    title: 'Next expiry',
    hint: 'The last day, in UTC, before licensed seats expire',
    cell: (triad) => (triad.nextEnd ? <NextEnd end={triad.nextEnd} /> : <None triad={triad} />),
  },
  { title: 'Notice', kind: 'prose', cell: ({ problem }) => problem && <Message text={problem.text} /> },
];

/** The triads of all vendors. It is left out where there is only this one, and for servers that don't know their site. */
export function SiteTriads() {
  const [hasOthers, setHasOthers] = useState(false);
  const triads = useQuery('site', {}, { isLive: false, refreshMs: hasOthers ? refreshMs : undefined }).value?.triads;
  useEffect(() => setHasOthers((triads?.length ?? 0) > 1), [triads]);
  if (triads === undefined || triads.length < 2) return null;
  const own = triads.find(({ isOwn }) => isOwn);
  const granting = triads.filter(({ health }) => triadHealths[health].grants).length;
  return (
    <Card
      title="All vendors"
      note={`${granting} of ${countText(triads.length, 'triad')} in service. The rest of this console is about ${plain(own?.vendor ?? 'one of them')}.`}
    >
      <Table label="Triads of the site" rows={triads} columns={columns} empty="None." />
    </Card>
  );
}

function Vendor({ triad: { vendor, isOwn, consoles } }: { readonly triad: SiteTriad }) {
  // The addresses come from another vendor's server, so only those of web pages become links.
  const pages = consoles.filter((address) => /^https?:\/\//.test(address));
  const page = pages.find((address) => address.startsWith(location.protocol)) ?? pages[0];
  const name = (
    <b>
      <Name text={vendor} />
    </b>
  );
  if (!isOwn && page !== undefined) return <a href={`${page}?sign-in`}>{name}</a>;
  return (
    <>
      {name} {isOwn && <small>this console</small>}
    </>
  );
}

function Health({ triad: { health } }: { readonly triad: SiteTriad }) {
  const { text, grants } = triadHealths[health];
  return <Badge tone={health === 'healthy' ? 'good' : grants ? 'warning' : 'critical'}>{text}</Badge>;
}

/** Without a quorum or a report, nothing is known for certain. */
function None({ triad: { health } }: { readonly triad: SiteTriad }) {
  return triadHealths[health].grants ? <span class="muted">None</span> : null;
}

function NextEnd({ end }: { readonly end: NonNullable<SiteTriad['nextEnd']> }) {
  const atMs = Date.parse(end.at);
  const day = timeText(atMs - 1, 'date', 'UTC');
  return (
    <>
      {atMs - nowMs.value <= endingSoonMs ? <Badge tone="warning">{day}</Badge> : day}{' '}
      <small>
        <Name text={endingText(end)} />
      </small>
    </>
  );
}
