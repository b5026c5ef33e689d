import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { countText, numberText } from '../../text/numbers.ts';
import {
  findIn,
  lineAt,
  type Match,
  partAround,
  partAt,
  partBefore,
  shownText,
  type TextPart,
  withTyped,
} from './text-parts.ts';

interface TextEditorProps {
  readonly text: string;
  readonly onEdit: (text: string) => void;
}

/** The lines that stay visible above a match. */
const contextLines = 5;

/** A text with line numbers, which denials and errors use to cite rules. A long one is shown a part at a time. */
export function TextEditor({ text: given, onEdit }: TextEditorProps) {
  // A text field does the same, and its offsets must be those of the text.
  const text = useMemo(() => given.replaceAll(/\r\n?/g, '\n'), [given]);
  const [chosen, setChosen] = useState(() => partAt(text, 0));
  const [match, setMatch] = useState<Match & { readonly wanted: string }>();
  const part = chosen.text === text ? chosen : partAt(text, chosen.start);
  const gutter = useRef<HTMLPreElement>(null);
  const field = useRef<HTMLTextAreaElement>(null);
  const { first, last, total } = useMemo(
    () => ({
      first: lineAt(text, part.start),
      last: lineAt(text, part.end),
      total: lineAt(text, text.trimEnd().length),
    }),
    [text, part.start, part.end],
  );
  const numbers = useMemo(
    () => Array.from({ length: last - first + 1 }, (_, at) => first + at).join('\n'),
    [first, last],
  );
  useLayoutEffect(() => {
    if (match === undefined || field.current === null) return;
    const linesAbove = lineAt(text, match.start) - first - contextLines;
    field.current.setSelectionRange(match.start - part.start, match.end - part.start);
    field.current.focus();
    field.current.scrollTo({ top: (linesAbove * field.current.scrollHeight) / (last - first + 1) });
  }, [match]);

  const type = (typed: string): void => {
    const changed = withTyped(part, typed);
    setChosen(changed);
    onEdit(changed.text);
  };
  const turnTo = (other: TextPart): void => {
    setChosen(other);
    field.current?.scrollTo(0, 0);
  };
  const find = (wanted: string): boolean => {
    const found = findIn(text, wanted, match?.end ?? part.start);
    if (found === undefined) return false;
    if (found.start < part.start || found.end > part.end) setChosen(partAround(text, found));
    setMatch({ ...found, wanted });
    return true;
  };
  // A search moves the focus to its match, which a second Enter would replace with a line break.
  const findAgain = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' || match === undefined || field.current === null) return;
    const start = part.start + field.current.selectionStart;
    const end = part.start + field.current.selectionEnd;
    if (start === end || start !== match.start || end !== match.end) return;
    event.preventDefault();
    find(match.wanted);
  };
  const isSplit = part.start > 0 || part.end < text.length;
  return (
    <div>
      {isSplit && <PartControls part={part} onTurn={turnTo} onFind={find} />}
      <div class="editor">
        <pre ref={gutter} aria-hidden="true">
          {numbers}
        </pre>
        <textarea
          ref={field}
          aria-label="Policy, in YAML"
          spellcheck={false}
          autocapitalize="off"
          value={shownText(part)}
          onInput={(event) => type(event.currentTarget.value)}
          onKeyDown={findAgain}
          onScroll={(event) => gutter.current?.scrollTo(0, event.currentTarget.scrollTop)}
        />
      </div>
      <small>
        {isSplit
          ? `Lines ${numberText(first)} to ${numberText(Math.min(last, total))} of ${numberText(total)}. Checking and applying use all lines.`
          : countText(total, 'line')}
      </small>
    </div>
  );
}

interface PartControlsProps {
  readonly part: TextPart;
  readonly onTurn: (part: TextPart) => void;
  /** Returns whether there is a match. */
  readonly onFind: (wanted: string) => boolean;
}

function PartControls({ part, onTurn, onFind }: PartControlsProps) {
  const { text, start, end } = part;
  const [wanted, setWanted] = useState('');
  const [missing, setMissing] = useState<string>();
  const turn = (label: string, isPossible: boolean, other: () => TextPart) => (
    <button type="button" aria-disabled={!isPossible} onClick={() => isPossible && onTurn(other())}>
      {label}
    </button>
  );
  const submit = (event: Event): void => {
    event.preventDefault();
    if (wanted !== '') setMissing(onFind(wanted) ? undefined : wanted);
  };
  return (
    <form class="row part-controls" onSubmit={submit}>
      {turn('Earlier lines', start > 0, () => partBefore(part))}
      {turn('Later lines', end < text.length, () => partAt(text, end + 1))}
      <input
        type="text"
        aria-label="Text or line number to find"
        placeholder="Text or line number"
        value={wanted}
        onInput={(event) => setWanted(event.currentTarget.value)}
      />
      <button type="submit">Find next</button>
      <small role="status">{missing === wanted && 'Not found'}</small>
    </form>
  );
}
