import type { ReviewedOrder } from '../review-waiting.ts';

type Doubt = NonNullable<ReviewedOrder['doubt']>;

/** What a clerk compares: the firm that a new subscription names, and each customer whom it may continue. */
export function doubtLines(doubt: Doubt | undefined): string[] {
  if (doubt === undefined) return [];
  return [
    `This order: ${firmText(doubt)}`,
    ...doubt.candidates.map((one) => `${one.customer}: ${firmText(one)} (${one.state})`),
  ];
}

function firmText({ licensee = 'no name', email = 'no e-mail address' }: Omit<Doubt, 'candidates'>): string {
  return `${licensee}, ${email}`;
}
