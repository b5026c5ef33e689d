import { useTask } from '../page/use-task.ts';

interface CopyButtonProps {
  readonly text: string;
  readonly shownIn: { readonly current: HTMLElement | null };
}

/** Copies a text to the clipboard, and says so. */
export function CopyButton({ text, shownIn }: CopyButtonProps) {
  const task = useTask<string>();
  const copy = async () => {
    // A page without TLS has no access to the clipboard, but its user can copy a selection.
    getSelection()?.selectAllChildren(shownIn.current!);
    await navigator.clipboard.writeText(text);
    return 'Copied.';
  };
  return (
    <div class="row">
      <small aria-live="polite">{task.error === undefined ? task.value : 'Press Ctrl+C or ⌘C to copy it.'}</small>
      <button type="button" class="small" onClick={() => task.run(copy)}>
        Copy
      </button>
    </div>
  );
}
