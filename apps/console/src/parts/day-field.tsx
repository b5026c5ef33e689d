import { useId, useRef, useState } from 'preact/hooks';
import { Icon } from './icon.tsx';

interface DayFieldProps {
  readonly label: string;
  readonly day: string;
  readonly onChoose: (day: string) => void;
}

const isDay = (text: string): boolean =>
  /^2\d{3}-\d\d-\d\d$/.test(text) && new Date(text).getUTCDate() === Number(text.slice(8));

/**
 * A field for a day as `2026-12-17`. The browser's own date field has the format of its locale, so only its calendar is
 * used. An incomplete day stays in the field, and is not chosen.
 */
export function DayField({ label, day, onChoose }: DayFieldProps) {
  const id = useId();
  const calendar = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState<string>();
  const isInvalid = !isDay(typed ?? day);
  const choose = (text: string) => isDay(text) && onChoose(text);
  const type = (text: string) => {
    setTyped(text);
    choose(text);
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <div class="day-field">
        <input
          id={id}
          type="text"
          placeholder="YYYY-MM-DD"
          maxLength={10}
          value={typed ?? day}
          aria-invalid={isInvalid}
          aria-describedby={`${id}-error`}
          onInput={(event) => type(event.currentTarget.value)}
          onBlur={() => setTyped(undefined)}
        />
        <input ref={calendar} type="date" value={day} onInput={(event) => choose(event.currentTarget.value)} />
        <button
          type="button"
          class="quiet"
          aria-label={`Calendar: ${label}`}
          onClick={() => calendar.current?.showPicker()}
        >
          <Icon name="calendar" />
        </button>
        <small id={`${id}-error`} role="status">
          {isInvalid && 'Use YYYY-MM-DD'}
        </small>
      </div>
    </div>
  );
}
