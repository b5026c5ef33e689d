import type { StatusEvent } from '@lic/http-api/internal';
import { isLicenseNotice } from '@lic/protocol/internal';
import { describeForming } from '@lic/protocol/internal/api';
import { poolOrders } from '../../api/pools.ts';
import { connection, isHosted } from '../../page/connection.ts';
import { linkTo } from '../../page/route.ts';
import { useSorted } from '../../page/use-sorted.ts';
import { Banner, Card } from '../../parts/blocks.tsx';
import { Message } from '../../parts/texts.tsx';
import { countText, numberText, sumOf } from '../../text/numbers.ts';
import { PoolTable } from '../seats/pool-table.tsx';
import { RoleDescription, ServerCard, ServerHost } from '../servers/server-card.tsx';
import { UserSetting } from '../servers/user-setting.tsx';
import { ControlChanges } from './control-changes.tsx';
import { NextSteps } from './next-steps.tsx';
import { Notices } from './notices.tsx';
import { serviceVerdictOn } from './service-verdict.ts';
import { SiteTriads } from './site-triads.tsx';
import { acknowledgedCritical, licenseVerdictOn } from './verdict.ts';

const busiestShown = 5;

export function OverviewView({ status }: { readonly status: StatusEvent }) {
  const { pools, servers, controlChanges = [] } = status;
  const hasServers = !isHosted();
  const forming = hasServers ? describeForming(status) : undefined;
  const notices = forming?.notices ?? status.noticeDetails;
  const hasSteps = notices.some(({ seeNextSteps }) => seeNextSteps === true);
  const isCurrent = connection.outage.value === undefined;
  const busiest = useSorted(pools, poolOrders.demand).slice(0, busiestShown);
  const verdict = serviceVerdictOn(status);
  const license = licenseVerdictOn(status);
  const isLicenseUrgent = license?.tone !== 'info' || acknowledgedCritical(notices).length > 0;
  // Features count different things, such as cores, tokens and seats, so their counts have no sum.
  const used = pools.filter(({ inUse }) => inUse > 0).length;
  const waiting = sumOf(pools, ({ queued }) => queued);
  const licenseBanner = isCurrent && license && (
    <Banner {...license}>
      <Notices label="About the license" notices={notices.filter(isLicenseNotice)} />
    </Banner>
  );
  return (
    <>
      {isCurrent && hasServers && <SiteTriads />}
      <Banner {...verdict} text={<Message text={verdict.text} />}>
        {isCurrent && <Notices label="Notices" notices={notices.filter((one) => !isLicenseNotice(one))} />}
        {isCurrent && hasSteps && <NextSteps steps={status.nextSteps ?? []} />}
      </Banner>
      {hasServers && (
        <div class="triad">
          {servers.map((server) => (
            <ServerCard key={server.name} server={server}>
              <ServerHost server={server} servers={servers} />
              <RoleDescription server={server} status={status} />
            </ServerCard>
          ))}
        </div>
      )}
      {isLicenseUrgent && licenseBanner}
      {forming === undefined && (
        <>
          <Card
            title="Most in demand"
            note={`${numberText(used)} of ${countText(pools.length, 'feature')} in use, ${waiting === 0 ? 'no checkouts' : countText(waiting, 'checkout')} queued`}
            aside={<a href={linkTo('seats')}>All features</a>}
          >
            <PoolTable pools={busiest} />
          </Card>
          {hasServers && <UserSetting servers={servers} noticeDetails={status.noticeDetails} />}
          {!isLicenseUrgent && licenseBanner}
          {hasServers && <ControlChanges changes={controlChanges} />}
        </>
      )}
    </>
  );
}
