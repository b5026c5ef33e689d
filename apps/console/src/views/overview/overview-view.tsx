import type { StatusEvent } from '@lic/http-api';
import { type Notice, noticeText } from '@lic/protocol';
import { useMemo } from 'preact/hooks';
import { poolOrders } from '../../api/pools.ts';
import { connection } from '../../page/connection.ts';
import { linkTo } from '../../page/route.ts';
import { Callout, Card } from '../../parts/blocks.tsx';
import { Icon } from '../../parts/icon.tsx';
import { Message } from '../../parts/texts.tsx';
import { countText, numberText, sumOf } from '../../text/numbers.ts';
import { PoolTable } from '../seats/pool-table.tsx';
import { Duty, ServerCard } from '../servers/server-card.tsx';
import { verdictOn } from './verdict.ts';

const busiestShown = 5;

export function OverviewView({ status }: { readonly status: StatusEvent }) {
  const { pools, servers, noticeDetails = [] } = status;
  const { tone, title, text } = verdictOn(status, connection.outage.value === undefined);
  const busiest = useMemo(() => pools.toSorted(poolOrders.demand).slice(0, busiestShown), [pools]);
  const seats = sumOf(pools, ({ inUse, metered }) => (metered === undefined ? inUse : 0));
  const waiting = sumOf(pools, ({ queued }) => queued);
  return (
    <>
      <div class="verdict" data-tone={tone}>
        <Icon name={tone} />
        <div>
          <h2>{title}</h2>
          <p>{text}</p>
        </div>
      </div>
      <div class="triad">
        {servers.map((server) => (
          <ServerCard key={server.name} server={server}>
            <Duty server={server} status={status} />
          </ServerCard>
        ))}
      </div>
      {noticeDetails.length > 0 && <Notices notices={noticeDetails} />}
      <Card
        title="Most in demand"
        note={`${countText(seats, 'seat')} of ${countText(pools.length, 'feature')} in use, ${waiting === 0 ? 'nobody' : numberText(waiting)} waiting`}
        aside={<a href={linkTo('seats')}>All features</a>}
      >
        <PoolTable pools={busiest} />
      </Card>
    </>
  );
}

function Notices({ notices }: { readonly notices: readonly Notice[] }) {
  return (
    <Card title="Notices">
      <ul class="stack">
        {notices.map((notice) => (
          <li key={notice.id}>
            <Callout tone={notice.severity}>
              <span class="spoken">{notice.severity}: </span>
              <b>
                <Message text={noticeText(notice)} />
              </b>
              <p>
                <Message text={notice.advice} />
              </p>
            </Callout>
          </li>
        ))}
      </ul>
    </Card>
  );
}
