import { useLayoutEffect, useRef } from 'preact/hooks';
import type UPlot from 'uplot';
import { isPrinting } from '../../page/printing.ts';
import { numberText } from '../../text/numbers.ts';
import { timeText, userZone } from '../../text/times.ts';
import { chartLibrary } from './chart-library.ts';
import type { Range } from './zoom.ts';

/** The values of one figure, one for each step. */
export interface Series {
  readonly label: string;
  /** A custom property of theme.css. */
  readonly colour: '--chart' | '--chart-full' | '--accent' | '--text' | '--critical';
  readonly shape: 'area' | 'line' | 'dashes' | 'dots';
  readonly values: readonly (number | null)[];
}

interface TimeChartProps {
  /** Says in words what the chart shows. */
  readonly label: string;
  /** The start of each step, and the end of the last. */
  readonly edgesMs: readonly number[];
  readonly series: readonly Series[];
  readonly heightPx: number;
  /** Charts with the same group share their cursor. */
  readonly group: string;
  readonly onPoint: (step: number | undefined) => void;
  readonly onZoom: (range: Range) => void;
}

/** Fits a card on A4 and on Letter paper. */
const printedWidthPx = 640;
/** A shorter drag is a click. */
const dragPxMin = 6;
const wholeNumbers = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();

/** Steps over time on a canvas. Dragging selects a range. It is drawn anew when `series` is another array. */
export function TimeChart(props: TimeChartProps) {
  const element = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const isOnPaper = isPrinting.value;
  const Plot = chartLibrary();
  useLayoutEffect(() => {
    if (Plot === undefined) return;
    const host = element.current!;
    const { edgesMs, series, heightPx } = latest.current;
    const size = () => ({ width: isOnPaper ? printedWidthPx : host.clientWidth, height: heightPx });
    const data: UPlot.AlignedData = [[...edgesMs], ...series.map(pointsOf)];
    const plot = new Plot({ ...size(), ...optionsOf(Plot, host, () => latest.current) }, data, host);

    const resizes = new ResizeObserver(() => size().width === plot.width || plot.setSize(size()));
    resizes.observe(host);
    const repaint = () => plot.redraw(false);
    const themes = new MutationObserver(repaint);
    themes.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    const system = matchMedia('(prefers-color-scheme: dark)');
    system.addEventListener('change', repaint);
    return () => {
      system.removeEventListener('change', repaint);
      themes.disconnect();
      resizes.disconnect();
      plot.destroy();
    };
  }, [Plot, props.series, isOnPaper]);
  return (
    <div
      ref={element}
      class={isOnPaper ? 'plot on-paper' : 'plot'}
      style={{ height: `${props.heightPx}px` }}
      role="img"
      aria-label={props.label}
    />
  );
}

/** The last value is repeated, so that its step has a width. */
function pointsOf({ shape, values }: Series): (number | null)[] {
  return shape === 'dots' ? [...values.map((value) => value || null), null] : [...values, values.at(-1) ?? null];
}

function optionsOf(
  { paths }: typeof UPlot,
  host: HTMLElement,
  props: () => TimeChartProps,
): Omit<UPlot.Options, 'width' | 'height'> {
  const colour = (name: string, percent?: number) => () => colourIn(host, name, percent);
  const axis = {
    stroke: colour('--muted'),
    font: `11px ${getComputedStyle(host).fontFamily}`,
    grid: { stroke: colour('--line'), width: 1 },
    ticks: { show: false },
    gap: 4,
  };
  const drawn = ({ colour: name, shape }: Series): UPlot.Series => ({
    stroke: colour(name),
    width: shape === 'dashes' ? 1.5 : 1,
    paths: shape === 'dots' ? () => null : paths.stepped?.({ align: 1 }),
    points: { show: shape === 'dots', size: 5, fill: colour(name) },
    ...(shape === 'area' && { fill: colour(name, 25) }),
    ...(shape === 'dashes' && { dash: [6, 4] }),
  });
  return {
    ms: 1,
    padding: [8, 34, 0, 0],
    legend: { show: false },
    series: [{}, ...props().series.map(drawn)],
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(1, max) * 1.08] } },
    axes: [
      { ...axis, size: 26, gap: 8, space: 84, values: (_plot, ticks) => ticks.map(tickText) },
      { ...axis, size: 48, space: 24, incrs: wholeNumbers, values: (_plot, ticks) => ticks.map(shortText) },
    ],
    cursor: {
      y: false,
      points: { show: false },
      drag: { x: true, y: false, setScale: false },
      sync: { key: props().group },
      bind: { dblclick: () => null },
    },
    hooks: {
      setCursor: [(plot) => props().onPoint(stepAt(plot, props().edgesMs))],
      setSelect: [
        (plot) => {
          const { left, width } = plot.select;
          plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
          if (width >= dragPxMin)
            props().onZoom({ fromMs: plot.posToVal(left, 'x'), toMs: plot.posToVal(left + width, 'x') });
        },
      ],
    },
  };
}

function stepAt(plot: UPlot, edgesMs: readonly number[]): number | undefined {
  const { left = -1 } = plot.cursor;
  if (left < 0) return undefined;
  const atMs = plot.posToVal(left, 'x');
  return Math.max(
    0,
    Math.min(
      edgesMs.length - 2,
      edgesMs.findLastIndex((edgeMs) => edgeMs <= atMs),
    ),
  );
}

/** Midnight is labelled with its day. */
function tickText(ms: number): string {
  const time = timeText(ms, 'time', userZone);
  return time === '00:00' ? timeText(ms, 'date', userZone) : time;
}

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const shortText = (value: number): string => (value < 100_000 ? numberText(value) : compact.format(value));

/** A canvas knows neither custom properties nor `light-dark()`, so the element resolves them. */
function colourIn(host: HTMLElement, name: string, percent = 100): string {
  host.style.color = `color-mix(in srgb, var(${name}) ${percent}%, transparent)`;
  return getComputedStyle(host).color;
}
