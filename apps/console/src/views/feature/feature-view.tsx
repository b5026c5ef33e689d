import type { StatusEvent } from '@lic/http-api/internal';
import { coveredBy, poolKey } from '../../api/pools.ts';
import { nowMs } from '../../page/clock.ts';
import { hasRole, isHosted } from '../../page/connection.ts';
import { route } from '../../page/route.ts';
import { Card } from '../../parts/blocks.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { ViewLink } from '../../parts/view-link.tsx';
import { dayOf } from '../../text/times.ts';
import { CurveCard } from '../curve/curve-card.tsx';
import { HolderLists } from '../holders/holder-lists.tsx';
import { NamedUsers } from '../holders/named-users.tsx';
import { FeatureTerms } from '../license/feature-terms.tsx';
import { PoolTable } from '../seats/pool-table.tsx';
import { usualPeriods } from '../usage/period.ts';
import { FeatureRules } from './feature-rules.tsx';
import { Timeline } from './timeline.tsx';

/** The page of the feature that the URL names. */
export function FeatureView({ status }: { readonly status: StatusEvent }) {
  const { name: feature = '', version, pool: poolName, poolVersion } = route.value.parameters;
  const pools = status.pools.filter((pool) => pool.feature === feature || coveredBy(pool).includes(feature));
  const report = (
    <ViewLink view="usage" query={{ feature, version, pool: poolName, poolVersion }}>
      Usage report and advice
    </ViewLink>
  );
  if (pools.length === 0)
    return (
      <>
        <p class="card empty">No active license includes this feature. {report}</p>
        <HolderLists feature={feature} />
      </>
    );
  const [[from, label]] = usualPeriods(nowMs.value);
  return (
    <>
      <Card title="Seats" aside={report}>
        <PoolTable pools={pools} />
      </Card>
      {hasRole('viewer') && <CurveCard feature={feature} period={{ from, to: dayOf(new Date(nowMs.value)), label }} />}
      <HolderLists feature={feature} />
      {pools.map((pool) => (
        <NamedUsers key={poolKey(pool)} pool={pool} />
      ))}
      <div class="halves">
        {!isHosted() && (
          <Card title="Terms">
            <FeatureTerms feature={feature} />
          </Card>
        )}
        <Card title="Timeline" note="Current and future licensed counts (dates in UTC)">
          {pools.map((pool) => (
            <Timeline key={poolKey(pool)} pool={pool} />
          ))}
        </Card>
      </div>
      <Card title="Policy rules" aside={<ViewLink view="policy">View the full policy</ViewLink>}>
        <Restricted needs="viewer" to="see the rules and usage over time">
          <FeatureRules features={[feature, ...pools.map((pool) => pool.feature)]} />
        </Restricted>
      </Card>
    </>
  );
}
