/** The name for a copy of a log that is set aside at `timeMs`, such as `aside-20260131T120000Z`. */
export function asideName(timeMs: number): string {
  return `aside-${new Date(timeMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, '')}Z`;
}
