import { plain } from '@lic/runtime/internal/text';
import type { ComponentChildren } from 'preact';
import { nowMs } from '../../page/clock.ts';
import { route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { Choice } from '../../parts/choice.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { dayOf } from '../../text/times.ts';
import { CurvePanels } from './curve-panels.tsx';
import { VariantChoice } from './variant-choice.tsx';
import { chosenVariant, curveOf, type Versioned, variantText } from './variants.ts';
import { fitted, moved, parseZoom, type Range, rangeOfDays, zoomText } from './zoom.ts';

/** A curve that reaches the present advances in this interval. */
const refreshMs = 5 * 60_000;

const moves = [
  ['Earlier', '←', -1, -1],
  ['Zoom out', '−', -0.5, 0.5],
  ['Zoom in', '+', 0.25, -0.25],
  ['Later', '→', 1, 1],
] as const;

interface CurveCardProps {
  readonly feature: string;
  /** The first and the last day, and the name of their button. */
  readonly period: { readonly from: string; readonly to: string; readonly label: string };
  /** Adds a button for the day of this moment. */
  readonly peakAt?: string | null;
  /** The row of the report that the chart belongs to. Without one, the card lets the user choose a version. */
  readonly row?: Versioned;
  readonly aside?: ComponentChildren;
}

/** A feature's use over time. The range that the user has zoomed to is part of the URL. */
export function CurveCard({ feature, period, peakAt, row, aside }: CurveCardProps) {
  const days = rangeOfDays(period.from, period.to);
  const soonMs = Math.ceil(nowMs.value / refreshMs) * refreshMs;
  const bounds = soonMs > days.fromMs ? { ...days, toMs: Math.min(days.toMs, soonMs) } : days;
  const range = parseZoom(route.value.parameters['zoom'], bounds) ?? bounds;
  const shown = zoomText(range);
  const [from, to] = shown.split('/');
  const answer = useAnswer(
    `${feature} ${shown}`,
    (endpoint, signal) => endpoint.get('usage/curve', { feature, from, to }, signal),
    { isLive: false },
  );

  const show = (zoom: string) => setParameters({ zoom: zoom === zoomText(bounds) ? undefined : zoom });
  const presets = new Map([[zoomText(bounds), period.label]]);
  for (const [at, label] of [[peakAt, 'Peak day'] as const, [nowMs.value, 'Today'] as const]) {
    const day = at ? parseZoom(zoomText(rangeOfDays(dayOf(new Date(at)))), bounds) : undefined;
    if (day !== undefined && !presets.has(zoomText(day))) presets.set(zoomText(day), label);
  }
  const zoom = (asked: Range) => show(zoomText(fitted(asked, bounds)));

  return (
    <Card title="Usage over time" aside={aside}>
      <div class="spread curve-tools">
        <Choice label="Time range" options={[...presets]} chosen={shown} onChoose={show} />
        <div class="row">
          <small class="drag-hint">Drag to zoom</small>
          {moves.map(([label, sign, start, end]) => (
            <button
              key={label}
              type="button"
              class="small"
              title={label}
              aria-label={label}
              aria-disabled={zoomText(fitted(moved(range, start, end), bounds)) === shown}
              onClick={() => zoom(moved(range, start, end))}
            >
              {sign}
            </button>
          ))}
        </div>
      </div>
      <Loaded answer={answer}>
        {(result) => {
          const own = result.curves.filter((curve) => curve.feature === feature);
          const curve = row ? curveOf(own, row) : chosenVariant(own, route.value.parameters);
          const name = row ? `${feature} ${variantText(row)}` : feature;
          if (curve === undefined) return <p class="empty">{plain(name)} was not licensed at this time.</p>;
          const pools = result.curves.filter((one) => one.feature === curve.pool);
          const pool = pools.find(({ version }) => version === curve.poolVersion) ?? pools[0];
          return (
            <>
              {row === undefined && <VariantChoice variants={own} chosen={curve} />}
              <CurvePanels result={result} curve={curve} pool={pool} onZoom={zoom} />
            </>
          );
        }}
      </Loaded>
    </Card>
  );
}
