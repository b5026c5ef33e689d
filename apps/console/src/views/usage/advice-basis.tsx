import type { Usage } from '@lic/http-api';
import { dayMs } from '@lic/runtime/internal/durations';
import { setParameters } from '../../page/route.ts';
import { Choice } from '../../parts/choice.tsx';
import { countText } from '../../text/numbers.ts';
import type { Period } from './period.ts';

const targets = ['90', '95', '99', '99.9', '100'].map((percent) => [percent, `${percent}%`] as const);

/** Says how many days the advice rests on, and chooses its target. */
export function AdviceBasis({
  usage: { from, to, target },
  period,
}: {
  readonly usage: Usage;
  readonly period: Period;
}) {
  if (from === null || to === null) return null;
  const days = Math.round((Date.parse(to) - Date.parse(from)) / dayMs);
  const chosenDays = (Date.parse(period.to) - Date.parse(period.from)) / dayMs + 1;
  return (
    <div class="spread advice-basis">
      <p>
        Based on <b>{days === 0 ? 'less than a day' : countText(days, 'day')} of records</b>
        {days < chosenDays - 1 && ` out of the ${countText(chosenDays, 'day')} selected`}. Target:{' '}
        <b>{target}% of requests</b> served immediately.
      </p>
      <Choice
        label="Target"
        options={targets}
        chosen={String(target)}
        onChoose={(target) => setParameters({ target })}
      />
    </div>
  );
}
