/**
 * Splits a whole number in proportion to weights, into whole numbers that add up to it (the largest remainder method).
 * Of equal remainders, the first gets more. At least one weight must be positive.
 */
export function apportion(total: number, weights: readonly number[]): number[] {
  const sum = weights.reduce((all, weight) => all + weight, 0);
  const exact = weights.map((weight) => total * (weight / sum));
  const parts = exact.map(Math.floor);
  const left = total - parts.reduce((all, part) => all + part, 0);
  const byRemainder = exact.map((part, at) => ({ at, remainder: part % 1 })).sort((a, b) => b.remainder - a.remainder);
  for (const { at } of byRemainder.slice(0, left)) parts[at]!++;
  return parts;
}
