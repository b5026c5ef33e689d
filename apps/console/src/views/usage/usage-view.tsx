import type { Usage } from '@lic/http-api';
import { wholeSummary } from '../../api/all-pages.ts';
import { nowMs } from '../../page/clock.ts';
import { isHosted, isPreviousRelease } from '../../page/connection.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Callout, type Parent } from '../../parts/blocks.tsx';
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

const tabs = [
  { name: 'features', label: 'Features' },
  { name: 'payers', label: 'Costs' },
  { name: 'holds', label: 'Long holds' },
  { name: 'denials', label: 'Denials' },
] as const;

export function UsageView() {
  const { feature } = route.value.parameters;
  const period = periodOf(route.value.parameters, nowMs.value);
  return (
    <Restricted needs="viewer" to="see the usage record">
      {feature === undefined ? (
        <AllFeatures period={period} />
      ) : (
        <OneFeature key={feature} period={period} feature={feature} />
      )}
    </Restricted>
  );
}

/** A report is made when it is asked for, and not with every change. */
const onRequest = { isLive: false };

function OneFeature({ period, feature }: { readonly period: Period; readonly feature: string }) {
  const query = { ...period, feature };
  const answer = useAnswer(
    JSON.stringify(query),
    (endpoint, signal) => wholeSummary(endpoint, query, signal),
    onRequest,
  );
  const variants = answer.value?.features.filter((one) => one.feature === feature) ?? [];
  const row = chosenVariant(variants, route.value.parameters);
  return (
    <>
      <UsageFilters period={period} feature={feature} row={row} />
      <Loaded answer={answer}>
        {(usage) => (
          <Report usage={usage}>
            <FeatureUsage usage={usage} period={period} feature={feature} row={row} />
          </Report>
        )}
      </Loaded>
    </>
  );
}

function AllFeatures({ period }: { readonly period: Period }) {
  const { name: tab } = tabs.find(({ name }) => name === route.value.parameters['tab']) ?? tabs[0];
  return (
    <>
      <UsageFilters period={period} feature={undefined} row={undefined} />
      <div class="card report">
        <Tabs label="Reports" tabs={tabs} chosen={tab} onChoose={(tab) => setParameters({ tab, payer: undefined })}>
          <TabReport key={tab} tab={tab} period={period} />
        </Tabs>
      </div>
    </>
  );
}

/** Loads only the lists that the tab shows. */
function TabReport({ tab, period }: { readonly tab: (typeof tabs)[number]['name']; readonly period: Period }) {
  const payers = chosenPayers();
  const lists = {
    features: ['features'],
    payers: ['features', payers, `costs.${payers}`, 'costs.unpriced'],
    holds: ['longHolds'],
    denials: ['denials'],
  }[tab];
  const query = { ...period, lists: isPreviousRelease() ? undefined : lists };
  const answer = useAnswer(
    JSON.stringify([query, payers]),
    async (endpoint, signal) => ({ by: payers, usage: await wholeSummary(endpoint, query, signal) }),
    onRequest,
  );
  return (
    <Loaded answer={answer}>
      {({ usage, by }) => (
        <Report usage={usage}>
          {tab === 'features' && <Renewal usage={usage} period={period} />}
          {tab === 'payers' && <Payers usage={usage} period={period} by={by} />}
          {tab === 'holds' && <LongHolds usage={usage} period={period} />}
          {tab === 'denials' && <AllDenials usage={usage} period={period} />}
        </Report>
      )}
    </Loaded>
  );
}

function Report({ usage, children }: Parent & { readonly usage: Usage }) {
  return (
    <>
      <Gaps usage={usage} />
      {children}
      <Extent usage={usage} />
    </>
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
function Extent({ usage: { from, to, cut, folded } }: { readonly usage: Usage }) {
  if (from === null || to === null) return null;
  return (
    <small>
      Records from <Moment at={from} /> to <Moment at={to} />.{' '}
      {cut && 'Very long lists show only the top rows. The CSV files contain all rows. '}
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
