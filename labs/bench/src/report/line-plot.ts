/** One line of a plot. A gap is where `y` is not a number. */
export interface PlotLine {
  readonly name: string;
  /** A point's `range` is drawn as a vertical bar. */
  readonly points: readonly { readonly x: number; readonly y: number; readonly range?: readonly [number, number] }[];
}

/** An axis. `linear` starts at zero. `log` is logarithmic, and omits values that are not positive. */
export interface Axis {
  /** With its unit. */
  readonly label: string;
  readonly scale: 'linear' | 'log';
  /** The ticks of a logarithmic axis, ascending. The axis spans them. Default: powers of ten. */
  readonly ticks?: readonly number[];
}

export interface Plot {
  readonly title: string;
  readonly x: Axis;
  readonly y: Axis;
  /** At most four: more can't be told apart. */
  readonly lines: readonly PlotLine[];
  /** Shaded ranges of x, each with a label. */
  readonly shades?: readonly { readonly from: number; readonly to: number; readonly name: string }[];
}

const size = { width: 760, height: 300 };
const frame = { left: 64, right: 16, top: 58, bottom: 44 };
const ticksWanted = 5;
const dotsMax = 12;

/** Colours that can be told apart on white and on black, also with red-green colour blindness. */
const style = `
  svg { font: 12px system-ui, sans-serif; background: #fff }
  text { fill: #333 } .title { font-weight: 600; font-size: 14px } .grid { stroke: #ddd } .shade { fill: #00000010 }
  .line { fill: none; stroke-width: 1.8; stroke-linejoin: round } .dot { stroke: none }
  .c0 { stroke: #0969da; fill: #0969da } .c1 { stroke: #c2570c; fill: #c2570c }
  .c2 { stroke: #6f42c1; fill: #6f42c1 } .c3 { stroke: #57606a; fill: #57606a }
  .line.c0, .line.c1, .line.c2, .line.c3 { fill: none }
  @media (prefers-color-scheme: dark) {
    svg { background: #0d1117 } text { fill: #c9d1d9 } .grid { stroke: #30363d } .shade { fill: #ffffff12 }
    .c0 { stroke: #58a6ff; fill: #58a6ff } .c1 { stroke: #ffa657; fill: #ffa657 }
    .c2 { stroke: #d2a8ff; fill: #d2a8ff } .c3 { stroke: #9aa4af; fill: #9aa4af }
  }`;

/** Maps a value to its position on an axis, from 0 to 1, and lists the ticks. */
interface Scale {
  readonly at: (value: number) => number;
  readonly ticks: readonly number[];
}

/** Draws lines over two axes as an SVG that reads well on light and on dark pages. */
export function linePlot({ title, x, y, lines, shades = [] }: Plot): string {
  const points = lines.flatMap((line) => line.points).filter((point) => isShown(point.y, y) && isShown(point.x, x));
  const xs = scaleOf(
    x,
    points.map((point) => point.x),
    false,
  );
  const ys = scaleOf(
    y,
    points.flatMap((point) => point.range ?? point.y),
    true,
  );
  const [right, bottom] = [size.width - frame.right, size.height - frame.bottom];
  const px = (value: number): string => (frame.left + xs.at(value) * (right - frame.left)).toFixed(1);
  const py = (value: number): string => (bottom - ys.at(value) * (bottom - frame.top)).toFixed(1);
  const legend = lines.map(({ name }, at) => {
    const left = frame.left + at * ((right - frame.left) / lines.length);
    return `<rect class="c${at}" x="${left}" y="34" width="14" height="3"/><text x="${left + 20}" y="40">${escaped(name)}</text>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size.width} ${size.height}" role="img" aria-label="${escaped(title)}">`,
    `<style>${style}\n</style>`,
    `<text class="title" x="${frame.left}" y="20">${escaped(title)}</text>`,
    ...legend,
    ...shades.map(
      ({ from, to, name }) =>
        `<rect class="shade" x="${px(from)}" y="${frame.top}" width="${(Number(px(to)) - Number(px(from))).toFixed(1)}" height="${bottom - frame.top}"/>` +
        `<text x="${Number(px(from)) + 4}" y="${frame.top + 14}">${escaped(name)}</text>`,
    ),
    ...ys.ticks.map(
      (tick) =>
        `<line class="grid" x1="${frame.left}" x2="${right}" y1="${py(tick)}" y2="${py(tick)}"/>` +
        `<text x="${frame.left - 8}" y="${Number(py(tick)) + 4}" text-anchor="end">${shownTick(tick)}</text>`,
    ),
    ...xs.ticks.map(
      // A centred last label would extend beyond the picture.
      (tick) =>
        `<text x="${px(tick)}" y="${bottom + 18}" text-anchor="${Number(px(tick)) > right - frame.right ? 'end' : 'middle'}">${shownTick(tick)}</text>`,
    ),
    `<text x="${right}" y="${size.height - 8}" text-anchor="end">${escaped(x.label)}</text>`,
    `<text x="8" y="${frame.top - 8}">${escaped(y.label)}</text>`,
    ...lines.map((line, at) => drawn(line, at, x, y, px, py)),
    '</svg>\n',
  ].join('\n');
}

type Place = (value: number) => string;

/** A line with few points gets a dot at each, to tell measurements from interpolation. */
function drawn({ points }: PlotLine, at: number, x: Axis, y: Axis, px: Place, py: Place): string {
  let isBroken = true;
  const path = points.flatMap((point) => {
    if (!isShown(point.y, y) || !isShown(point.x, x)) {
      isBroken = true;
      return [];
    }
    const step = `${isBroken ? 'M' : 'L'}${px(point.x)} ${py(point.y)}`;
    isBroken = false;
    return [step];
  });
  const shown = points.filter((point) => isShown(point.y, y) && isShown(point.x, x));
  const dot = (point: PlotLine['points'][number]): string =>
    `<circle class="dot c${at}" cx="${px(point.x)}" cy="${py(point.y)}" r="3"/>`;
  const dots = shown.length > dotsMax ? [] : shown.map(dot);
  const bars = shown.map(({ x, range }) => (range ? `M${px(x)} ${py(range[0])}V${py(range[1])}` : '')).join('');
  const ranges = bars && `<path class="c${at}" stroke-width="${10 - 2 * at}" opacity="0.3" d="${bars}"/>`;
  return `${ranges}<path class="line c${at}" d="${path.join('')}"/>${dots.join('')}`;
}

function isShown(value: number, { scale }: Axis): boolean {
  return Number.isFinite(value) && (scale === 'linear' || value > 0);
}

function scaleOf({ scale, ticks }: Axis, values: readonly number[], isRounded: boolean): Scale {
  const [min, max] = values.reduce(
    ([low, high], value) => [Math.min(low, value), Math.max(high, value)],
    [Infinity, -Infinity],
  );
  if (scale === 'log') {
    const lowest = Math.floor(Math.log10(min));
    const decades = Math.max(Math.ceil(Math.log10(max)) - lowest, 1);
    const shown = ticks ?? Array.from({ length: decades + 1 }, (_, at) => 10 ** (lowest + at));
    const [low, high] = [Math.log10(shown[0] ?? 1), Math.log10(shown.at(-1) ?? 10)];
    return { at: (value) => (Math.log10(value) - low) / (high - low), ticks: shown };
  }
  const step = roundStep(max / ticksWanted);
  const high = isRounded ? Math.ceil(max / step) * step : max;
  return {
    at: (value) => value / (high || 1),
    ticks: Array.from({ length: Math.floor(high / step) + 1 }, (_, at) => at * step),
  };
}

/** 1, 2 or 5 times a power of ten. */
function roundStep(about: number): number {
  const power = 10 ** Math.floor(Math.log10(about || 1));
  const factor = [1, 2, 5].find((one) => one * power >= about) ?? 10;
  return factor * power;
}

function shownTick(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: 3 });
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}
