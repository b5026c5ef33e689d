import { html } from 'hono/html';
import { type SeatUse, surplusWarnings } from '../hosting/seat-figures.ts';
import { badge, card, notice, table } from './parts.ts';
import type { Content } from './visit.ts';

/** The card that shows whether a hosted customer needs more seats. */
export function seatUseCard(use: SeatUse | undefined): Content {
  if (use === undefined) return card('Seats', html`<p>The hosted server has not reported any usage yet.</p>`);
  const rows = use.features.map(({ feature, licensed, inUse, peak, denials }) => [
    feature,
    licensed === 0 ? String(inUse) : `${inUse} of ${licensed}`,
    String(peak),
    denials === 0 ? '0' : badge(String(denials), 'warning'),
  ]);
  return card(
    'Seats',
    surplusWarnings(use).map((warning) => notice('warning', warning)),
    table(['Feature', 'In use', 'Peak in 30 days', 'Denials in 30 days'], rows) ||
      html`<p>The hosted server has no seats.</p>`,
    html`<small>As of <time>${use.at.slice(0, 16).replace('T', ' ')} UTC</time>. The hosted server reports changes within ten minutes.</small>`,
  );
}
