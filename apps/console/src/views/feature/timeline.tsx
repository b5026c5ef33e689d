import { paidCount } from '@lic/core/internal';
import { stepsOfPool } from '@lic/protocol/internal/api';
import { type Pool, poolKey } from '../../api/pools.ts';
import { Meter } from '../../parts/gauges.tsx';
import { Name } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';
import { timeText } from '../../text/times.ts';
import { licenseTimeMs } from '../seats/pool-table.tsx';

/** Each licensed count of a pool, with the day on which it begins. */
export function Timeline({ pool }: { readonly pool: Pool }) {
  const steps = stepsOfPool(pool, licenseTimeMs());
  const highest = Math.max(1, ...steps.map(({ count }) => (count === 'uncounted' ? 0 : count)));
  return (
    <div class="timeline">
      <h3>
        <Name text={poolKey(pool)} />
      </h3>
      <ol>
        {steps.map((step, at) => {
          const { fromMs, count, overdraft } = step;
          const graced = count === 'uncounted' ? step.withoutGrace !== undefined : paidCount(step) < count;
          const notes = [
            graced && 'grace period',
            overdraft && `overdraft ${numberText(overdraft)}`,
            steps.length === 1 && count !== 0 && 'permanent',
          ];
          return (
            <li key={fromMs}>
              <span>{at === 0 ? 'Now' : `From ${timeText(fromMs, 'date', 'UTC')}`}</span>
              <Meter share={count === 'uncounted' ? 1 : count / highest} isFull={graced} />
              <span>
                <b>{count === 0 ? 'none' : numberText(count)}</b> <small>{notes.filter(Boolean).join(', ')}</small>
              </span>
            </li>
          );
        })}
      </ol>
    </div>
  );
}
