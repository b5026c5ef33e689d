import { plural } from '@lic/runtime/internal/text';
import { Callout } from '../../parts/blocks.tsx';
import { Changes } from '../../parts/changes.tsx';

const linesShownMax = 40;

interface Props {
  /** The policy that the user began to edit, and the one that is active now. */
  readonly before: string;
  readonly after: string;
  readonly onMerged: () => void;
}

/** Shows what somebody else has changed since the user began to edit. */
export function PolicyConflict({ before, after, onMerged }: Props) {
  const [added, removed] = [linesOnlyIn(after, before), linesOnlyIn(before, after)];
  return (
    <>
      <Callout tone="warning" isAlert>
        <b>Someone else changed the policy while you were editing.</b> Your draft is kept, but you must merge these
        changes into it before you can apply it.
      </Callout>
      <Changes added={added} removed={removed} />
      <div class="row">
        <button type="button" onClick={onMerged}>
          I have merged them
        </button>
      </div>
    </>
  );
}

/** A line counts as often as it occurs, since the same rule may stand below several features. */
function linesOnlyIn(text: string, other: string): string[] {
  const left = new Map<string, number>();
  for (const line of other.split('\n')) left.set(line, (left.get(line) ?? 0) + 1);
  const lines = text.split('\n').flatMap((line, index) => {
    const count = left.get(line) ?? 0;
    left.set(line, count - 1);
    return count > 0 || line.trim() === '' ? [] : `line ${index + 1}: ${line.trim()}`;
  });
  const more = lines.length - linesShownMax;
  return more > 0 ? [...lines.slice(0, linesShownMax), plural(more, 'more line')] : lines;
}
