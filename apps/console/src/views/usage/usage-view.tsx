import type { Usage } from '@lic/http-api';
import { nowMs } from '../../page/clock.ts';
import { isHosted } from '../../page/connection.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Callout } from '../../parts/blocks.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { Tabs } from '../../parts/tabs.tsx';
import { Moment } from '../../parts/texts.tsx';
import { countText } from '../../text/numbers.ts';
import { chosenVariant } from '../curve/variants.ts';
import { CsvButton } from './csv-button.tsx';
import { DenialCounts } from './denial-counts.tsx';
import { FeatureUsage } from './feature-usage.tsx';
import { LongHolds } from './long-holds.tsx';
import { chosenPayers, Payers } from './payers.tsx';
import { type Period, periodOf } from './period.ts';
import { Renewal } from './renewal.tsx';
import { UsageFilters } from './usage-filters.tsx';
import { type FirstPage, WholeLists } from './whole-lists.tsx';

const tabs = [
  { name: 'features', label: 'Features' },
  { name: 'payers', label: 'Costs' },
  { name: 'holds', label: 'Long holds' },
  { name: 'denials', label: 'Denials' },
] as const;

export function UsageView() {
  const { feature } = route.value.parameters;
  return (
    <Restricted needs="viewer" to="see the usage record">
      <Report key={feature} feature={feature} />
    </Restricted>
  );
}

/** The report about one feature, or about all. It is made when it is asked for, and not with every change. */
function Report({ feature }: { readonly feature: string | undefined }) {
  const period = periodOf(route.value.parameters, nowMs.value);
  const query = { ...period, feature };
  const answer = useAnswer(
    JSON.stringify(query),
    async (endpoint, signal): Promise<FirstPage> => ({ query, first: await endpoint.get('usage', query, signal) }),
    { isLive: false },
  );
  const variants = answer.value?.first.features.filter((one) => one.feature === feature) ?? [];
  const row = chosenVariant(variants, route.value.parameters);
  return (
    <>
      <UsageFilters period={period} feature={feature} row={row} />
      <Loaded answer={answer}>
        {(page) => (
          <>
            <Gaps usage={page.first} />
            {feature === undefined ? (
              <AllFeatures page={page} period={period} />
            ) : (
              <WholeLists page={page}>
                {(usage) => <FeatureUsage usage={usage} period={period} feature={feature} row={row} />}
              </WholeLists>
            )}
            <Extent usage={page.first} />
          </>
        )}
      </Loaded>
    </>
  );
}

function AllFeatures({ page, period }: { readonly page: FirstPage; readonly period: Period }) {
  const { name: tab } = tabs.find(({ name }) => name === route.value.parameters['tab']) ?? tabs[0];
  const payers = chosenPayers();
  const lists = {
    features: ['features'],
    payers: ['features', payers, `costs.${payers}`, 'costs.unpriced'],
    holds: ['longHolds'],
    denials: ['denials'],
  }[tab];
  return (
    <div class="card report">
      <Tabs label="Reports" tabs={tabs} chosen={tab} onChoose={(tab) => setParameters({ tab, payer: undefined })}>
        <WholeLists page={page} lists={lists}>
          {(usage) => (
            <>
              {tab === 'features' && <Renewal usage={usage} period={period} />}
              {tab === 'payers' && <Payers usage={usage} period={period} />}
              {tab === 'holds' && <LongHolds usage={usage} period={period} />}
              {tab === 'denials' && <AllDenials usage={usage} period={period} />}
            </>
          )}
        </WholeLists>
      </Tabs>
    </div>
  );
}

function AllDenials({ usage, period }: { readonly usage: Usage; readonly period: Period }) {
  return (
    <>
      <div class="spread">
        <p class="muted">More seats would have prevented only the denials for lack of seats.</p>
        <CsvButton table="denials" query={period} />
      </div>
      <DenialCounts denials={usage.denials} />
    </>
  );
}

/** Says which records the figures are from. Servers of the previous release cut long lists, and offer no more pages. */
function Extent({ usage: { from, to, cut, next, folded } }: { readonly usage: Usage }) {
  if (from === null || to === null) return null;
  return (
    <small>
      Records from <Moment at={from} /> to <Moment at={to} />.{' '}
      {cut && next === undefined && 'Very long lists show only the top rows. The CSV files contain all rows. '}
      {folded && `There are too many ${folded.join(' and ')} to tell apart, so some count as “(others)”.`}
    </small>
  );
}

/** Says what the figures lack. */
function Gaps({ usage: { skipped, missing = 0 } }: { readonly usage: Usage }) {
  if (skipped + missing === 0) return null;
  return (
    <Callout tone="warning">
      {skipped > 0 && `${countText(skipped, 'line')} of the usage record could not be read. `}
      {missing > 0 && `${countText(missing, 'record is', 'records are')} missing, so usage may be understated. `}
      {!isHosted() && (
        <>
          Run <code>lic report verify</code> for details.
        </>
      )}
    </Callout>
  );
}
