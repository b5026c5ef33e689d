import { plain } from '@lic/runtime/internal/text';
import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useLeaveWarning } from '../page/use-leave-warning.ts';
import { CopyButton } from './copy-button.tsx';

/** The result of an action that can't be shown again, such as a new secret. */
interface Receipt {
  readonly title: string;
  readonly content: ComponentChildren;
}

const shown = signal<Receipt | undefined>(undefined);

export function showReceipt(receipt: Receipt): void {
  shown.value = receipt;
}

function forget(): void {
  shown.value = undefined;
}

/** The open receipt. It outlives the session, which ends when administrators replace their own secret. */
export function Receipts() {
  return shown.value === undefined ? null : <ReceiptDialog {...shown.value} />;
}

/** Only its button closes it, so that no secret is lost to Escape or to a reload. */
function ReceiptDialog({ title, content }: Receipt) {
  const dialog = useRef<HTMLDialogElement>(null);
  const open = () => dialog.current?.showModal();
  useLayoutEffect(open, []);
  useLeaveWarning();
  return (
    <dialog ref={dialog} aria-labelledby="receipt-title" onClose={open}>
      <div class="stack">
        <h2 id="receipt-title">{plain(title)}</h2>
        {content}
        <div class="row">
          <button type="button" class="primary" onClick={forget}>
            Done
          </button>
        </div>
      </div>
    </dialog>
  );
}

/** A new secret or key in a receipt. */
export function Secret({ text }: { readonly text: string }) {
  const code = useRef<HTMLElement>(null);
  return (
    <>
      <code ref={code} class="secret">
        {text}
      </code>
      <div class="spread">
        <b>Copy it now. It will not be shown again.</b>
        <CopyButton text={text} shownIn={code} />
      </div>
    </>
  );
}
