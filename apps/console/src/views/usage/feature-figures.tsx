import type { FeatureUse } from '@lic/protocol/api';
import { plain } from '@lic/runtime/internal/text';
import { Figure } from '../../parts/blocks.tsx';
import { Moment } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';
import { durationText } from '../../text/times.ts';
import { hoursText, peopleText, unitOf } from './wording.ts';

const ofText = (value: number, licensed: number | null): string =>
  `${numberText(value)}${licensed === null ? '' : ` of ${numberText(licensed)}`}`;

/** The four figures that matter most for a feature of this kind. */
export function FeatureFigures({ row }: { readonly row: FeatureUse }) {
  const { kind, licensed, peak, peakAt, level95, level99, fullMs, seatMs, users, pool, named, units } = row;
  const peakFigure = (
    <Figure label="Peak" value={ofText(peak, kind === 'covered' ? null : licensed)}>
      {peakAt && <Moment at={peakAt} />}
    </Figure>
  );
  const short = <Shortage row={row} />;
  if (units !== undefined)
    return (
      <dl class="figures">
        <Figure label="Units used" value={numberText(units.used)}>
          by {peopleText(users)}
        </Figure>
        <Figure
          label={units.per && units.per !== 'once' ? `Most in one ${units.per}` : 'Used so far'}
          value={ofText(peak, licensed)}
        />
        <Figure label="Time exhausted" value={durationText(fullMs)} />
        {short}
      </dl>
    );
  if (named !== undefined)
    return (
      <dl class="figures">
        <Figure label="Owners" value={ofText(named.owners, licensed)}>
          seats are assigned{' '}
        </Figure>
        <Figure label="Idle owners" value={numberText(named.idle)}>
          did not use their seat
        </Figure>
        <Figure label="Peak" value={numberText(peak)}>
          in use simultaneously{' '}
        </Figure>
        {short}
      </dl>
    );
  if (pool !== undefined)
    return (
      <dl class="figures">
        {peakFigure}
        <Figure label={plain(`Share of ${pool.feature}`)} value={`${numberText((100 * seatMs) / (pool.seatMs || 1))}%`}>
          {hoursText(seatMs)} of {hoursText(pool.seatMs)} {unitOf(pool)} hours
        </Figure>
        <Figure label={plain(`Peak of ${pool.feature}`)} value={ofText(pool.peak, pool.licensed)}>
          {pool.fullMs > 0 ? `full for ${durationText(pool.fullMs)}` : 'never full'}
        </Figure>
        {short}
      </dl>
    );
  return (
    <dl class="figures">
      {peakFigure}
      <Figure label="95th percentile" value={countText(level95, unitOf(row))}>
        or fewer were in use for 95% of the busy time. The 99th percentile is {numberText(level99)}.
      </Figure>
      <Figure label="Time at capacity" value={durationText(fullMs)}>
        {peopleText(users)} used a total of {hoursText(seatMs)} {unitOf(row)} hours
      </Figure>
      {short}
    </dl>
  );
}

function Shortage({ row: { named, peopleShort, waited, denied } }: { readonly row: FeatureUse }) {
  const facts = [
    waited.times > 0 && `${countText(waited.times, 'wait')} (${durationText(waited.ms)} in total)`,
    denied.capacity.times > 0 && countText(denied.capacity.times, 'denial'),
    denied.policy.times > 0 && `the policy also denied ${peopleText(denied.policy.people)}`,
  ];
  return (
    <Figure label={named ? 'Denied' : 'Waited or denied'} value={peopleText(peopleShort)}>
      {facts.filter(Boolean).join('; ')}
    </Figure>
  );
}
