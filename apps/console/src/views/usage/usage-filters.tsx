import type { Query } from '../../api/endpoint.ts';
import { nowMs } from '../../page/clock.ts';
import { isHosted } from '../../page/connection.ts';
import { printPage } from '../../page/printing.ts';
import { linkTo, setParameters } from '../../page/route.ts';
import { useLicenses } from '../../page/use-answer.ts';
import { Choice } from '../../parts/choice.tsx';
import { DayField } from '../../parts/day-field.tsx';
import { Name } from '../../parts/texts.tsx';
import { dayOf } from '../../text/times.ts';
import { type Versioned, variantOf, variantText } from '../curve/variants.ts';
import { linkToReport, type Period, usualPeriods } from './period.ts';

interface FiltersProps {
  readonly period: Period;
  /** Undefined in the report about all features. */
  readonly feature: string | undefined;
  /** The version of the feature that the report is about, once it is loaded. */
  readonly row: Versioned | undefined;
}

/** Chooses the period. On paper a line says what was chosen. */
export function UsageFilters({ period, feature, row }: FiltersProps) {
  const { from, to, zone } = period;
  const licensee = useLicenses().value?.licenses[0]?.licensee ?? '';
  const endsToday = to === dayOf(new Date(nowMs.value));
  const subject = row ? `${feature} ${variantText(row)}` : (feature ?? 'all features');
  const choose = (changes: Query) => setParameters({ ...changes, zoom: undefined });
  return (
    <>
      <p class="printed">
        <Name text={licensee} />: usage of{' '}
        <b>
          <Name text={subject} />
        </b>{' '}
        from {from} to {to} (time zone: {zone})
      </p>
      {feature !== undefined && (
        <nav class="spread trail" aria-label="Related views">
          <p>
            <a href={linkToReport()}>All features</a> ›{' '}
            <b>
              <Name text={subject} />
            </b>
          </p>
          <a href={linkTo('feature', { name: feature, ...(row && variantOf(row)) })}>
            {isHosted() ? 'Holders and rules' : 'Holders, terms and rules'}
          </a>
        </nav>
      )}
      <div class="fields report-filters">
        <Choice
          label="Period"
          options={usualPeriods(nowMs.value)}
          chosen={endsToday ? from : undefined}
          onChoose={(from) => choose({ from, to: undefined })}
        />
        <DayField label="From" day={from} onChoose={(from) => choose({ from })} />
        <DayField label="To" day={to} onChoose={(to) => choose({ to })} />
        <button type="button" onClick={printPage}>
          Print
        </button>
      </div>
    </>
  );
}
