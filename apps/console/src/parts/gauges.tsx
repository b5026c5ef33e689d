/** A bar that is filled to `share`, from 0 to 1. The number is shown beside it, so screen readers skip it. */
export function Meter({ share, isFull }: { readonly share: number; readonly isFull?: boolean }) {
  return (
    <span class="meter" aria-hidden="true">
      <span class={isFull ? 'full' : undefined} style={{ width: `${100 * Math.min(1, share)}%` }} />
    </span>
  );
}

/** Seats in use over time. Its top is `licensed`, or the peak if that is higher. */
export function Sparkline({ peaks, licensed }: { readonly peaks: readonly number[]; readonly licensed: number }) {
  const peak = Math.max(0, ...peaks);
  const top = Math.max(1, licensed, peak);
  const width = Math.max(1, peaks.length - 1);
  const points = peaks.map((value, step) => `${step},${100 - (100 * value) / top}`).join(' ');
  return (
    <svg class="sparkline" viewBox={`0 0 ${width} 100`} preserveAspectRatio="none" role="img">
      <title>{`Peak: ${peak} in use`}</title>
      <polygon points={`0,100 ${points} ${width},100`} />
      <polyline points={points} />
    </svg>
  );
}
