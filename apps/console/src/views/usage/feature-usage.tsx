import type { Usage } from '@lic/http-api';
import type { FeatureUse } from '@lic/protocol/api';
import { adviceSentence } from '@lic/protocol/internal/api';
import { plain } from '@lic/runtime/internal/text';
import { poolKey } from '../../api/pools.ts';
import { Banner, Card } from '../../parts/blocks.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { User } from '../../parts/texts.tsx';
import { CurveCard } from '../curve/curve-card.tsx';
import { VariantChoice } from '../curve/variant-choice.tsx';
import { variantOf } from '../curve/variants.ts';
import { AdviceBasis } from './advice-basis.tsx';
import { AdviceReasons } from './advice-reasons.tsx';
import { CsvButton } from './csv-button.tsx';
import { DenialCounts } from './denial-counts.tsx';
import { FeatureFigures } from './feature-figures.tsx';
import { HeatMap } from './heat-map.tsx';
import { pastShortageText } from './past-shortage.ts';
import type { Period } from './period.ts';
import { PurchaseLink } from './purchase-link.tsx';
import { Ranking, type Share, sharesOf } from './ranking.tsx';
import { WhatIf } from './what-if.tsx';
import { actionOf, unitOf } from './wording.ts';

interface FeatureUsageProps {
  readonly usage: Usage;
  readonly period: Period;
  readonly feature: string;
  /** The version that the report is about. Undefined if the feature was not licensed. */
  readonly row: FeatureUse | undefined;
}

/** The report about one feature. */
export function FeatureUsage({ usage, period, feature, row }: FeatureUsageProps) {
  const { features, groups, users, projects, denials, zone } = usage;
  const query = { ...period, feature };
  const variants = features.filter((one) => one.feature === feature);
  const combined = variants.some(({ version }) => version !== row?.version) && 'All versions combined';
  const denied = denials.length > 0 && (
    <Card title="Denials" note={combined} aside={<CsvButton table="denials" query={query} />}>
      <DenialCounts denials={denials} />
    </Card>
  );
  if (row === undefined)
    return (
      <>
        <p class="card empty">{plain(feature)} was not licensed in this period.</p>
        {denied}
      </>
    );

  // What is bought for a covered feature is its pool.
  const bought = features.find((one) => row.pool !== undefined && poolKey(one) === poolKey(row.pool)) ?? row;
  const where = variants.length > 1 ? { feature, ...variantOf(row) } : undefined;
  const ranking = (title: string, table: 'groups' | 'projects' | 'users', rows: readonly Share[]) => (
    <Card title={`By ${title.toLowerCase()}`} note={combined} aside={<CsvButton table={table} query={query} />}>
      <Ranking title={title} unit={unitOf(bought)} rows={sharesOf(row, rows)} />
    </Card>
  );
  return (
    <>
      <VariantChoice variants={variants} chosen={row} />
      <AdviceBasis usage={usage} period={period} />
      <AdviceBanner
        row={bought}
        servedFeature={bought === row ? undefined : feature}
        currency={usage.costs?.currency}
      />
      <FeatureFigures row={row} />
      <CurveCard
        feature={feature}
        period={{ ...period, label: 'Whole period' }}
        row={row}
        peakAt={row.peakAt}
        aside={<CsvButton table="periods" query={query} where={where} text={`CSV by ${period.per}`} />}
      />
      {['floating', 'suite', 'tokens'].includes(bought.kind) &&
        Boolean(bought.licensed) &&
        row.peak + row.peopleShort > 0 && <WhatIf key={poolKey(bought)} period={period} pool={bought} />}
      {row.named !== undefined && row.named.idle > 0 && <IdleOwners named={row.named} />}
      {denied}
      {row.heat && row.busyMs > 0 && (
        <Card
          title="By weekday and hour"
          note={`Average usage (time zone: ${zone})`}
          aside={<CsvButton table="heat" query={query} where={where} />}
        >
          <HeatMap {...row.heat} unit={unitOf(row)} />
        </Card>
      )}
      {row.peak > 0 && (
        <div class="halves rankings">
          <div class="stack">
            {ranking(
              'Group',
              'groups',
              groups.map((one) => ({ ...one, name: one.group })),
            )}
            {ranking(
              'Project',
              'projects',
              projects.map((one) => ({ ...one, name: one.project })),
            )}
          </div>
          {ranking(
            'User',
            'users',
            users.map((one) => ({ ...one, name: one.user })),
          )}
        </div>
      )}
    </>
  );
}

interface AdviceProps {
  readonly row: FeatureUse;
  /** The feature of the report, if `row` is its pool. */
  readonly servedFeature: string | undefined;
  readonly currency: string | undefined;
}

function AdviceBanner({ row, servedFeature, currency }: AdviceProps) {
  const { advice } = row;
  if (advice === undefined) return null;
  const { tone } = actionOf(advice, row.peopleShort);
  return (
    <Banner
      tone={tone === 'good' ? tone : 'info'}
      title={plain(`${poolKey(row)}: ${adviceSentence(row, advice)}`)}
      text={
        <>
          <AdviceReasons row={row} currency={currency}>
            {servedFeature && plain(`${servedFeature} uses seats from ${row.feature}.`)} {pastShortageText(row)}{' '}
            {advice.due && `The decision is due on ${advice.due}.`}
          </AdviceReasons>
          <PurchaseLink advice={advice} />
        </>
      }
    />
  );
}

function IdleOwners({ named }: { readonly named: NonNullable<FeatureUse['named']> }) {
  const column: Column<string> = { title: 'Owner', cell: (user) => <User user={user} /> };
  return (
    <Card
      title="Idle owners"
      note="These users did not use their seats in this period, so the seats could be reassigned"
    >
      <Table label="Idle owners" rows={named.idleOwners} columns={[column]} keyOf={String} limit={8} empty="" />
    </Card>
  );
}
