interface ChoiceProps<Option extends string> {
  readonly label: string;
  readonly options: readonly (readonly [option: Option, text: string])[];
  readonly chosen: Option | undefined;
  readonly onChoose: (option: Option) => void;
}

/** A row of buttons, of which one is pressed. */
export function Choice<Option extends string>({ label, options, chosen, onChoose }: ChoiceProps<Option>) {
  return (
    <fieldset class="choice" aria-label={label}>
      {options.map(([option, text]) => (
        <button key={option} type="button" aria-pressed={option === chosen} onClick={() => onChoose(option)}>
          {text}
        </button>
      ))}
    </fieldset>
  );
}
