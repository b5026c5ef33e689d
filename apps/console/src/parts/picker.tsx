import { plain } from '@lic/runtime/internal/text';
import { useEffect, useId, useState } from 'preact/hooks';

/** With more options than this the user types, and gets suggestions. */
const listedMax = 200;
const suggestedMax = 20;

interface PickerProps {
  readonly label: string;
  /** The text while nothing is chosen. */
  readonly none: string;
  readonly options: readonly string[];
  /** Empty if nothing is chosen. It is shown even if it is no option, as in an old link. */
  readonly chosen: string;
  readonly onChoose: (option: string) => void;
}

/** Chooses one of any number of names, or none. */
export function Picker(props: PickerProps) {
  const { label, none, options, chosen, onChoose } = props;
  if (options.length > listedMax) return <Suggestions {...props} />;
  const listed = chosen === '' || options.includes(chosen) ? options : [chosen, ...options];
  return (
    <select aria-label={label} value={chosen} onChange={(event) => onChoose(event.currentTarget.value)}>
      <option value="">{none}</option>
      {listed.map((option) => (
        <option key={option} value={option}>
          {plain(option)}
        </option>
      ))}
    </select>
  );
}

function Suggestions({ label, none, options, chosen, onChoose }: PickerProps) {
  const id = useId();
  const [text, setText] = useState(chosen);
  useEffect(() => setText(chosen), [chosen]);
  const type = (typed: string) => {
    setText(typed);
    if (typed === '' || options.includes(typed)) onChoose(typed);
  };
  const suggested = options.filter((option) => option.includes(text)).slice(0, suggestedMax);
  return (
    <>
      <input
        type="text"
        aria-label={label}
        placeholder={none}
        list={id}
        value={text}
        onInput={(event) => type(event.currentTarget.value)}
        onBlur={() => setText(chosen)}
      />
      <datalist id={id}>
        {suggested.map((option) => (
          <option key={option} value={option} />
        ))}
      </datalist>
    </>
  );
}
