import { pluralForm } from '@lic/runtime/internal/text';

const format = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

/** `12,500`, `3.5`. */
export const numberText = (value: number | 'uncounted'): string =>
  value === 'uncounted' ? value : format.format(value);

/** `1 seat`, `2 seats`. */
export const countText = (count: number, one: string, many?: string): string =>
  `${numberText(count)} ${pluralForm(count, one, many)}`;

/** `1.5 GiB`. */
export function bytesText(bytes: number): string {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.max(
    0,
    units.findLastIndex((_unit, index) => bytes >= 1024 ** index),
  );
  return `${numberText(bytes / 1024 ** power)} ${units[power]}`;
}

export const sumOf = <Row>(rows: readonly Row[], valueIn: (row: Row) => number): number =>
  rows.reduce((sum, row) => sum + valueIn(row), 0);
