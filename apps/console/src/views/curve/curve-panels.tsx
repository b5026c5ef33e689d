import type { UsageCurve } from '@lic/protocol/api';
import { plain } from '@lic/runtime/internal/text';
import { useId, useMemo, useState } from 'preact/hooks';
import { poolKey } from '../../api/pools.ts';
import { Contained } from '../../parts/contained.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { numberText } from '../../text/numbers.ts';
import { durationText, timeText, userZone } from '../../text/times.ts';
import { unitOf } from '../usage/wording.ts';
import { type Series, TimeChart } from './time-chart.tsx';
import type { Range } from './zoom.ts';

type Curve = UsageCurve['curves'][number];

interface Panel {
  readonly title: string;
  readonly heightPx: number;
  readonly series: readonly Series[];
}

interface CurvePanelsProps {
  readonly result: UsageCurve;
  readonly curve: Curve;
  /** The suite or the tokens that serve it. */
  readonly pool: Curve | undefined;
  readonly onZoom: (range: Range) => void;
}

/** Charts on one time axis, each with a legend that follows the pointer, and the same values as a table. */
export function CurvePanels({ result, curve, pool, onZoom }: CurvePanelsProps) {
  const group = useId();
  const [pointed, setPointed] = useState<number>();
  const panels = useMemo(() => panelsOf(curve, pool), [curve, pool]);
  const [fromMs, toMs] = [Date.parse(result.from), Date.parse(result.to)];
  const edgesMs = [...curve.peak.map((_peak, step) => fromMs + step * result.stepMs), toMs];
  const pointedMs = pointed === undefined ? undefined : edgesMs[pointed];
  return (
    <>
      <p class="muted curve-range">
        {momentText(pointedMs ?? fromMs)}
        {pointedMs === undefined ? ` to ${momentText(toMs)}, in steps of ` : ', for '}
        {durationText(result.stepMs)}
      </p>
      {panels.map(({ title, heightPx, series }) => (
        <div key={title} class="panel">
          <div class="spread">
            <h3>{title}</h3>
            <p class="legend" aria-hidden="true">
              {series.map(({ label, colour, shape, values }) => (
                <span key={label}>
                  <i class={shape} style={{ '--colour': `var(${colour})` }} />
                  {label} {pointed !== undefined && <b>{valueText(values[pointed])}</b>}
                </span>
              ))}
            </p>
          </div>
          <Contained failure="This chart can't be displayed. Its values are in the table below.">
            <TimeChart
              label={`${title}. ${series.map(rangeText).join(' ')}`}
              {...{ edgesMs, series, heightPx, group, onZoom }}
              onPoint={setPointed}
            />
          </Contained>
        </div>
      ))}
      <Values edgesMs={edgesMs} series={panels.flatMap(({ series }) => series)} />
    </>
  );
}

function panelsOf(curve: Curve, pool: Curve | undefined): readonly Panel[] {
  const name = plain(poolKey(curve));
  const denied: Series = { label: 'Denied', colour: '--critical', shape: 'dots', values: curve.denied };
  if (curve.kind === 'metered') {
    const soFar: Series = { label: 'Used so far', colour: '--chart', shape: 'area', values: curve.peak };
    const used: Series = { label: 'Used', colour: '--chart', shape: 'area', values: curve.units };
    return [
      { title: `${name}: units`, heightPx: 200, series: [soFar, licensedOf(curve)] },
      { title: 'Units used and denials per step', heightPx: 100, series: [used, denied] },
    ];
  }
  const use: Series[] = [
    { label: 'Peak', colour: '--chart', shape: 'area', values: curve.peak },
    { label: 'Average', colour: '--accent', shape: 'line', values: curve.mean },
  ];
  // The count of a covered feature is what the whole pool would give, and would look like seats to spare.
  if (curve.kind !== 'covered' && curve.kind !== 'uncounted') use.push(licensedOf(curve));
  const panels: Panel[] = [{ title: `${name}: ${unitOf(curve)}s in use`, heightPx: pool ? 150 : 220, series: use }];
  if (pool !== undefined) {
    const peak: Series = { label: 'Pool peak', colour: '--chart', shape: 'area', values: pool.peak };
    const title = `${plain(poolKey(pool))}: the whole pool`;
    panels.push({ title, heightPx: 150, series: [peak, licensedOf(pool)] });
  }
  if (curve.kind === 'uncounted') return panels;
  const queued: Series = { label: 'Waiting', colour: '--chart-full', shape: 'area', values: curve.queued };
  return [...panels, { title: 'Queue length and denials for lack of seats', heightPx: 100, series: [queued, denied] }];
}

const licensedOf = ({ licensed }: Curve): Series => ({
  label: 'Licensed',
  colour: '--text',
  shape: 'dashes',
  values: licensed,
});
const momentText = (ms: number) =>
  `${timeText(ms, 'dayName', userZone)} ${timeText(ms, 'date', userZone)} ${timeText(ms, 'time', userZone)}`;
const valueText = (value: number | null = 0) => numberText(value ?? 'uncounted');

function rangeText({ label, values }: Series): string {
  const numbers = values.filter((value) => value !== null);
  if (numbers.length === 0) return `${label}: uncounted.`;
  const [low, high] = [Math.min(...numbers), Math.max(...numbers)];
  return `${label}: ${low === high ? '' : `${numberText(low)} to `}${numberText(high)}.`;
}

/** The text alternative of the charts. */
function Values({ edgesMs, series }: { readonly edgesMs: readonly number[]; readonly series: readonly Series[] }) {
  const [isOpen, setOpen] = useState(false);
  const columns: readonly Column<number>[] = [
    { title: 'From', cell: (step) => momentText(edgesMs[step] ?? 0), sortBy: (step) => step },
    ...series.map(
      ({ label, values }): Column<number> => ({
        title: label,
        kind: 'number',
        cell: (step) => valueText(values[step]),
        sortBy: (step) => values[step] ?? undefined,
      }),
    ),
  ];
  return (
    <details class="values" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Show as a table</summary>
      {isOpen && (
        <Table label="Chart values" rows={[...edgesMs.keys()].slice(0, -1)} columns={columns} limit={10} empty="" />
      )}
    </details>
  );
}
