import type { FeatureUse } from '@lic/protocol/api';
import { numberText } from '../../text/numbers.ts';

const weekdays = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const hours = Array.from({ length: 24 }, (_, hour) => hour);

/** A table of weekdays and hours, whose cells are coloured by their mean. */
export function HeatMap({ mean, peak, unit }: NonNullable<FeatureUse['heat']> & { readonly unit: string }) {
  const highest = Math.max(...mean.flat());
  const cell = (day: number, hour: number) => {
    const value = mean[day]?.[hour] ?? 0;
    const text = `${numberText(value)} on average, peak ${numberText(peak[day]?.[hour] ?? 0)}`;
    return (
      <td
        key={hour}
        title={`${weekdays[day]} ${hour}:00: ${text}`}
        style={{ '--share': `${(100 * value) / (highest || 1)}%` }}
      >
        <span class="spoken">{text}</span>
      </td>
    );
  };
  return (
    <>
      <table class="heat" aria-label="Use by weekday and hour">
        <thead>
          <tr>
            <th scope="col">
              <span class="spoken">Weekday</span>
            </th>
            {hours.map((hour) => (
              <th key={hour} scope="col">
                <span class={hour % 3 === 0 ? undefined : 'spoken'}>{hour}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {weekdays.map((name, day) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              {hours.map((hour) => cell(day, hour))}
            </tr>
          ))}
        </tbody>
      </table>
      <p class="legend" aria-hidden="true">
        <span>
          0<i class="ramp" />
          {numberText(highest)} {unit}s
        </span>
      </p>
    </>
  );
}
