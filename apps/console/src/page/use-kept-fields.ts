import type { RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { drafts } from './author.ts';

type Field = HTMLInputElement | HTMLTextAreaElement;

/** Secrets are never kept, and a choice such as a role must be made again. */
const typedFields = 'input[type=text], input[type=number], textarea';

/** Keeps what is typed into a dialog, and fills it in when the same person opens that dialog again. */
export function useKeptFields(dialog: RefObject<HTMLElement | null>, title: string): void {
  useLayoutEffect(() => {
    const kept = drafts.own.peek().dialogs?.[title] ?? {};
    const listening = new AbortController();
    for (const field of dialog.current?.querySelectorAll<Field>(typedFields) ?? []) {
      if (Object.hasOwn(kept, field.name)) {
        field.value = kept[field.name] ?? '';
        field.dispatchEvent(new Event('input', { bubbles: true }));
      }
      field.addEventListener('input', () => keep(title, field), listening);
    }
    return () => listening.abort();
  }, [title]);
}

/** For a dialog whose request was carried out. */
export function forgetFields(title: string): void {
  const { dialogs } = drafts.own.peek();
  if (dialogs?.[title] !== undefined) drafts.change({ dialogs: { ...dialogs, [title]: undefined } });
}

function keep(title: string, { name, value }: Field): void {
  const { dialogs } = drafts.own.peek();
  drafts.change({ dialogs: { ...dialogs, [title]: { ...dialogs?.[title], [name]: value } } });
}
