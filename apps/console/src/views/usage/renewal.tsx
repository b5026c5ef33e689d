import type { Usage } from '@lic/http-api';
import type { FeatureUse } from '@lic/protocol/api';
import { adviceSentence, advisedActions, filterFeatures } from '@lic/protocol/internal/api';
import { useMemo } from 'preact/hooks';
import { poolKey } from '../../api/pools.ts';
import { route, setParameters } from '../../page/route.ts';
import { Badge } from '../../parts/blocks.tsx';
import { SearchField, searched } from '../../parts/search-field.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Feature, Name } from '../../parts/texts.tsx';
import { countText, numberText, sumOf } from '../../text/numbers.ts';
import { namerAmong, variantOf } from '../curve/variants.ts';
import { AdviceBasis } from './advice-basis.tsx';
import { AdviceReasons } from './advice-reasons.tsx';
import { CsvButton } from './csv-button.tsx';
import { pastShortageText } from './past-shortage.ts';
import { linkToReport, type Period } from './period.ts';
import { PurchaseLink } from './purchase-link.tsx';
import { actionOf, hoursText, kindText, namesText, yearlyText } from './wording.ts';

const none = <span class="muted zero">–</span>;

function figure(
  title: string,
  hint: string,
  valueIn: (row: FeatureUse) => number | undefined,
  text: (value: number) => string = numberText,
): Column<FeatureUse> {
  const cell = (row: FeatureUse) => {
    const value = valueIn(row);
    if (value === undefined) return none;
    return value === 0 ? <span class="muted zero">0</span> : text(value);
  };
  return { title, hint, kind: 'number', sortBy: valueIn, cell };
}

function licensedCell({ kind, licensed, advice }: FeatureUse) {
  if (kind === 'covered') return none;
  if (licensed === null) return 'no limit';
  const hasLapsed = advice?.reason === 'LAPSED' || advice?.reason === 'LAPSED_WANTED';
  return (
    <>
      {numberText(licensed)} {hasLapsed && <small class="below">no longer licensed</small>}
    </>
  );
}

function columnsFor(currency: string | undefined): readonly Column<FeatureUse>[] {
  return [
    {
      title: 'Feature',
      sortBy: poolKey,
      cell: (row) => (
        <>
          <Feature {...row} href={linkToReport({ feature: row.feature, ...variantOf(row) })} />{' '}
          <small class="below">{kindText(row)}</small>
        </>
      ),
    },
    {
      title: 'Licensed',
      hint: 'Seats, tokens or units at the end of the period',
      kind: 'number',
      sortBy: ({ kind, licensed }) => (kind === 'covered' ? undefined : (licensed ?? Number.POSITIVE_INFINITY)),
      cell: licensedCell,
    },
    figure(
      'Peak',
      'Highest simultaneous use. For a metered feature, the most units used in one license period.',
      ({ peak }) => peak,
    ),
    figure('Hours full', 'How long the feature or its pool had no free seats', ({ fullMs }) => fullMs, hoursText),
    {
      ...figure(
        'People without a seat',
        'People who waited or were denied for lack of seats',
        (row) => row.peopleShort,
      ),
      sortKey: 'waited-or-denied',
    },
    figure(
      'Other denials',
      'Denials that more seats would not have prevented, such as those caused by the policy or an expired license',
      ({ denied }) => denied.policy.times + denied.other.times,
    ),
    {
      title: 'Action',
      sortKey: 'recommended',
      hint: 'Sort by the recommended change',
      kind: 'number',
      sortBy: ({ advice }) => advice?.change,
      cell: (row) => <Recommendation row={row} />,
    },
    {
      title: 'Advice',
      kind: 'prose',
      cell: (row) => (
        <AdviceReasons row={row} currency={currency}>
          {row.advice && <Name text={adviceSentence(row, row.advice)} />} {pastShortageText(row)}
        </AdviceReasons>
      ),
    },
  ];
}

function Recommendation({ row: { advice, peopleShort } }: { readonly row: FeatureUse }) {
  if (advice === undefined || (advice.decision ?? advice.action) === 'none') return none;
  const { tone, text } = actionOf(advice, peopleShort);
  return (
    <>
      <span class="recommended">
        <Badge tone={tone}>{text}</Badge>
      </span>{' '}
      {advice.due && <small class="below">due {advice.due}</small>}
      <PurchaseLink advice={advice} />
    </>
  );
}

/** All features with the servers' advice, in their order: the earliest decision first. */
export function Renewal({ usage, period }: { readonly usage: Usage; readonly period: Period }) {
  const action = advisedActions.find((one) => one === route.value.parameters['action']);
  const find = searched();
  const currency = usage.costs?.currency;
  const columns = useMemo(() => columnsFor(currency), [currency]);
  const { features: ranked = [] } = usage;
  const rows = useMemo(() => filterFeatures(ranked, { q: find, advised: action }), [ranked, action, find]);
  const nameOf = useMemo(() => namerAmong(ranked), [ranked]);
  return (
    <>
      <AdviceBasis usage={usage} period={period} />
      <div class="actions-summary">
        {advisedActions.map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={name === action}
            onClick={() => setParameters({ action: name === action ? undefined : name })}
          >
            <Summary
              label={`To ${name}`}
              rows={filterFeatures(ranked, { advised: name })}
              nameOf={nameOf}
              currency={name === 'renew' ? undefined : currency}
            />
          </button>
        ))}
      </div>
      <div class="spread">
        <div class="row">
          <SearchField label="Filter features" />
          {rows.length < ranked.length && (
            <small role="status">
              {numberText(rows.length)} of {countText(ranked.length, 'feature')}
            </small>
          )}
        </div>
        <CsvButton table="features" query={{ ...period, q: find, advised: action }} />
      </div>
      <div class="renewal">
        <Table
          label="Use of all features"
          rows={rows}
          columns={columns}
          keyOf={(row) => `${poolKey(row)} ${row.pool ? poolKey(row.pool) : row.kind}`}
          filter={`${action} ${find}`}
          sortParameter="sort"
          empty={ranked.length === 0 ? 'No feature was licensed in this period.' : 'No matching features.'}
        />
      </div>
    </>
  );
}

interface SummaryProps {
  readonly label: string;
  /** The features with this advice. */
  readonly rows: readonly FeatureUse[];
  readonly nameOf: (row: FeatureUse) => string;
  readonly currency: string | undefined;
}

function Summary({ label, rows, nameOf, currency }: SummaryProps) {
  const names = rows.map((row) => {
    const { advice, licensed } = row;
    const change = advice === undefined || advice.action === 'cancel' || licensed === 0 ? 0 : advice.change;
    if (change === 0) return nameOf(row);
    const sign = change > 0 ? '+' : '−';
    return `${nameOf(row)} ${sign}${numberText(Math.abs(change))}`;
  });
  const cents = sumOf(rows, ({ advice }) => advice?.centsPerYear ?? 0);
  return (
    <>
      <span class="muted">{label}</span>{' '}
      <span>
        <b>{rows.length === 0 ? 'None' : countText(rows.length, 'feature')}</b> {yearlyText(cents, currency)}
      </span>{' '}
      <small>{namesText(names)}</small>
    </>
  );
}
