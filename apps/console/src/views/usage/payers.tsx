import type { Usage } from '@lic/http-api';
import { useMemo } from 'preact/hooks';
import { linkTo, route, setParameters } from '../../page/route.ts';
import { Callout } from '../../parts/blocks.tsx';
import { Choice } from '../../parts/choice.tsx';
import { Meter } from '../../parts/gauges.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Feature, Name } from '../../parts/texts.tsx';
import { countText, numberText, sumOf } from '../../text/numbers.ts';
import { namerAmong } from '../curve/variants.ts';
import { CsvButton } from './csv-button.tsx';
import { type Item, type Payer, payersOf } from './payer-rows.ts';
import { linkToReport, type Period } from './period.ts';
import { hoursText, moneyText, namesText } from './wording.ts';

const kinds = [
  ['groups', 'By group'],
  ['projects', 'By project'],
] as const;
/** Stands for the empty name in the URL. No name has a control character. */
const nameless = '\t';

/** The row for what nobody is charged for, with which the shares add up to the whole. */
const unused = '\n';

const percentText = (share: number) => `${numberText(100 * share)}%`;

/** The kind of payers that the URL names. */
export function chosenPayers(): 'groups' | 'projects' {
  const [by] = kinds.find(([name]) => name === route.value.parameters['by']) ?? kinds[0];
  return by;
}

interface PayersProps {
  readonly usage: Usage;
  readonly period: Period;
  /** The kind that `usage` has. It differs from the chosen one while that is loading. */
  readonly by: 'groups' | 'projects';
}

/** Use and costs by group or project. Choosing one shows its features. */
export function Payers({ usage, period, by }: PayersProps) {
  const { parameters } = route.value;
  const payers = useMemo(() => payersOf(usage, by), [usage, by]);
  const { costs } = usage;
  const noun = by === 'groups' ? 'Group' : 'Project';
  const nameOf = ({ name }: Payer) => name || `No ${noun.toLowerCase()}`;
  const money = (cents: number) => moneyText(cents, costs?.currency ?? '', true);
  const chosen = payers.find(({ name }) => (name || nameless) === parameters['payer']);
  const where = chosen && { [noun.toLowerCase()]: chosen.name };

  const cost: readonly Column<{ readonly cents: number | undefined }>[] = costs
    ? [
        {
          title: 'Cost',
          kind: 'number',
          sortBy: ({ cents }) => cents,
          cell: ({ cents }) => (cents === undefined ? <span class="muted">no price</span> : <b>{money(cents)}</b>),
        },
      ]
    : [];
  const payerColumns: readonly Column<Payer>[] = [
    {
      title: noun,
      sortBy: nameOf,
      cell: (payer) =>
        payer.name === unused ? (
          <span class="muted">Unused seats</span>
        ) : (
          <a href={linkTo('usage', { ...parameters, payer: payer.name || nameless })}>
            <b>
              <Name text={nameOf(payer)} />
            </b>
          </a>
        ),
    },
    ...cost,
    ...(costs ? [shareColumn<Payer>('Share of total cost', ({ cents = 0 }) => cents / Math.max(1, costs.cents))] : []),
    { title: 'Checkouts', kind: 'number', sortBy: grantsOf, cell: (payer) => numberText(grantsOf(payer)) },
    { title: 'Main features', kind: 'prose', cell: ({ items }) => namesText(items.map(({ feature }) => feature)) },
  ];

  return (
    <>
      <div class="spread">
        <Choice
          label="Payers"
          options={kinds}
          chosen={chosenPayers()}
          onChoose={(by) => setParameters({ by, payer: undefined })}
        />
        <div class="row">
          <CsvButton table={by} query={period} where={where} text="Usage as CSV" />
          {costs && (
            <CsvButton
              table={by === 'groups' ? 'groupCosts' : 'projectCosts'}
              query={period}
              where={where && { ...where, part: 'used' }}
              text="Costs as CSV"
            />
          )}
        </div>
      </div>
      {chosen ? (
        <>
          <div class="spread">
            <p class="finding">
              <b>
                <Name text={nameOf(chosen)} />
              </b>{' '}
              {costs ? `costs ${money(chosen.cents ?? 0)}` : `used ${countText(chosen.items.length, 'feature')}`} in
              this period
            </p>
            <a href={linkTo('usage', { ...parameters, payer: undefined })}>All {by}</a>
          </div>
          <Table
            label="Features of the payer"
            rows={chosen.items}
            columns={itemColumns.toSpliced(1, 0, ...cost)}
            keyOf={({ feature }) => feature}
            empty=""
          />
        </>
      ) : (
        <>
          {costs && (
            <p class="finding">
              The licenses cost <b>{money(costs.cents)}</b> in this period.{' '}
              {costs.unusedCents > 0 && (
                <span class="muted">{money(costs.unusedCents)} of that went to unused seats.</span>
              )}
            </p>
          )}
          <Table
            label={`Use by ${noun.toLowerCase()}`}
            rows={costs?.unusedCents ? [...payers, { name: unused, cents: costs.unusedCents, items: [] }] : payers}
            columns={payerColumns}
            keyOf={({ name }) => name}
            filter={by}
            empty="No usage in this period."
          />
        </>
      )}
      <Notes usage={usage} by={by} />
    </>
  );
}

const grantsOf = ({ items }: Payer): number => sumOf(items, ({ grants }) => grants);

function shareColumn<Row>(title: string, shareOf: (row: Row) => number): Column<Row> {
  const cell = (row: Row) => (
    <span class="share">
      <Meter share={shareOf(row)} /> {percentText(shareOf(row))}
    </span>
  );
  return { title, kind: 'number', sortBy: shareOf, cell };
}

const itemColumns: readonly Column<Item>[] = [
  {
    title: 'Feature',
    sortBy: ({ feature }) => feature,
    cell: ({ feature }) => <Feature feature={feature} href={linkToReport({ feature })} />,
  },
  shareColumn('Share of usage', ({ share }) => share),
  {
    title: 'Usage',
    kind: 'number',
    cell: ({ units, seatMs, unit }) => (units > 0 ? countText(units, 'unit') : `${hoursText(seatMs)} ${unit} hours`),
  },
  { title: 'Checkouts', kind: 'number', sortBy: ({ grants }) => grants, cell: ({ grants }) => numberText(grants) },
];

function Notes({ usage: { costs, features }, by }: { readonly usage: Usage; readonly by: string }) {
  if (costs === undefined)
    return (
      <Callout tone="info">
        To see costs, add <code>prices</code> to <a href={linkTo('policy')}>the policy</a>.
      </Callout>
    );
  const unpriced = [...new Set(costs.unpriced.map(namerAmong(features)))];
  return (
    <small>
      Costs are allocated by usage.{' '}
      {by === 'groups' &&
        'Group membership is taken from the time of use. A user in several groups is split equally among them. '}
      {unpriced.length > 0 && `No price set for: ${namesText(unpriced)}.`}
    </small>
  );
}
