import { errorCode } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { plain } from '@lic/runtime/internal/text';
import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { drafts } from '../page/author.ts';
import { connection } from '../page/connection.ts';
import { resumeUpdates } from '../page/pause.ts';
import { route } from '../page/route.ts';
import { forgetFields, useKeptFields } from '../page/use-kept-fields.ts';
import { useTask } from '../page/use-task.ts';
import { ActionPreview, type PreviewableRequest, previewOf } from './action-preview.tsx';
import { Icon } from './icon.tsx';
import { Failure } from './loaded.tsx';
import { Message } from './texts.tsx';

/** An action that runs only after the user has confirmed its effect. */
export interface Action {
  /** The text of its buttons. */
  readonly buttonText: string;
  /** Replaces it in a dialog that only leads to a preview. */
  readonly submitText?: string;
  readonly title: string;
  /** What holds in any state of the servers. All else comes from `preview`. */
  readonly effect?: ComponentChildren;
  /** The action is destructive. */
  readonly isHarmful?: boolean;
  /** Sets its button apart from a milder action beside it. */
  readonly icon?: 'remove';
  /** The tooltip of its button. */
  readonly hint?: string;
  /** A text input that the action needs. */
  readonly input?: {
    readonly label: string;
    readonly isSecret?: boolean;
    readonly isOptional?: boolean;
  };
  /** Shown below the input. `run` gets the values of the named fields in it. */
  readonly details?: ComponentChildren;
  /**
   * Asks the server for a dry run, and resolves to its message. It is asked again when the form changes, but not for an
   * optional input, which must not affect the outcome.
   */
  readonly preview?: (input: string, form: FormData) => Promise<string>;
  /** Resolves to the message to show, if there is one. */
  run(input: string, form: FormData): Promise<string | undefined>;
}

// Both outlive the row that they came from, which a live list may remove at any time.
const pending = signal<{ readonly action: Action; readonly id: number } | undefined>(undefined);
const outcome = signal<string | undefined>(undefined);

function dismiss(): void {
  outcome.value = undefined;
}

/** Sends an admin request, and resolves to the server's message. */
export const send = async (request: ControlRequest): Promise<string> => (await connection.admin(request)).message;

/** The preview and the run of an action that is one request. */
export function sending(requestOf: (input: string) => PreviewableRequest): Pick<Action, 'preview' | 'run'> {
  return { preview: (input) => previewOf(requestOf(input)), run: (input) => send(requestOf(input)) };
}

/** Opens the confirmation of an action, in place of one that is open. */
export function askToConfirm(action: Action): void {
  dismiss();
  resumeUpdates();
  pending.value = { action, id: (pending.value?.id ?? 0) + 1 };
}

/** Opens the confirmation of an action. */
export function ActionButton({
  action,
  look = 'small',
}: {
  readonly action: Action;
  readonly look?: 'small' | 'primary' | 'plain' | 'grave';
}) {
  return (
    <button
      type="button"
      class={look}
      aria-label={plain(action.title)}
      title={action.hint}
      aria-haspopup="dialog"
      onClick={() => askToConfirm(action)}
    >
      {action.icon && <Icon name={action.icon} />}
      <span>{action.buttonText}</span>
    </button>
  );
}

/** The open confirmation, and the outcome of the last one. */
export function Confirmations() {
  useLayoutEffect(() => route.subscribe(dismiss), []);
  // On a small screen, the outcome may cover the control that has the focus.
  useLayoutEffect(() => {
    const dismissOnEscape = ({ key }: KeyboardEvent) => key === 'Escape' && dismiss();
    addEventListener('keydown', dismissOnEscape);
    return () => removeEventListener('keydown', dismissOnEscape);
  }, []);
  // Administrators who remove themselves are signed out, perhaps before the dialog has closed.
  // The next person must see neither the dialog nor the outcome.
  useLayoutEffect(
    () => () => {
      pending.value = undefined;
      dismiss();
    },
    [drafts.author.value],
  );
  return (
    <>
      {pending.value && <Dialog key={pending.value.id} {...pending.value} />}
      <div class="toast" role="status">
        {outcome.value && (
          <div>
            <p>
              <Message text={outcome.value} />
            </p>
            <button type="button" class="small" onClick={dismiss}>
              Close
            </button>
          </div>
        )}
      </div>
    </>
  );
}

function Dialog({ action, id }: { readonly action: Action; readonly id: number }) {
  const { buttonText, submitText = buttonText, title, effect, isHarmful, input, details } = action;
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState('');
  const task = useTask();
  const form = useRef<HTMLFormElement>(null);
  const [edits, setEdits] = useState(0);
  const [previewed, setPreviewed] = useState<string>();
  const requiredText = input?.isOptional ? '' : text.trim();
  const isComplete = input === undefined || input.isOptional === true || requiredText !== '';
  const preview = action.preview !== undefined && isComplete ? action.preview : undefined;
  const previewKey = JSON.stringify([requiredText, edits]);
  // Nobody confirms an effect that was not shown.
  const isBusy = task.isRunning === true || (preview !== undefined && previewed !== previewKey);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  useKeptFields(dialog, title);

  const close = () => dialog.current?.close();
  const fields = () => new FormData(form.current ?? undefined);
  const noteEdit = ({ target }: Event) => {
    if (target instanceof HTMLInputElement && target.name !== '') setEdits((before) => before + 1);
  };
  const submit = (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    task.run(async () => {
      outcome.value = await action.run(text.trim(), fields());
      // The user may reject a preview, and come back to correct a field.
      if (action.submitText === undefined) forgetFields(title);
      close();
    });
  };
  // The browser reports a closed dialog a moment later, when the next one may have been opened.
  const forget = () => {
    if (pending.value?.id === id) pending.value = undefined;
  };
  // A request that was sent can't be cancelled, so the dialog stays for the answer.
  const stayWhileRunning = (event: Event) => task.isRunning && event.preventDefault();
  const isPreviewFirst = input?.isOptional === true;
  const shownPreview = preview && (
    <ActionPreview
      formKey={previewKey}
      ask={() => preview(requiredText, fields())}
      onShown={setPreviewed}
      hidesRefusal={task.error !== undefined}
    />
  );
  return (
    <dialog
      ref={dialog}
      aria-labelledby="dialog-title"
      aria-describedby="dialog-effect dialog-preview"
      onClose={forget}
      onCancel={stayWhileRunning}
    >
      <form ref={form} class="stack" onSubmit={submit} onInput={noteEdit}>
        <h2 id="dialog-title">{plain(title)}</h2>
        {effect && <p id="dialog-effect">{effect}</p>}
        {isPreviewFirst && shownPreview}
        {input && (
          <label class="field">
            <span>{input.label}</span>
            <input
              {...(input.isSecret ? { type: 'password' } : { type: 'text' })}
              required={!input.isOptional}
              maxLength={256}
              autocomplete="off"
              value={text}
              onInput={(event) => setText(event.currentTarget.value)}
            />
          </label>
        )}
        {details}
        {!isPreviewFirst && shownPreview}
        <Failure error={task.error} />
        {errorCode(task.error) === 'NO_ANSWER' && (
          <p>The request may have gone through. Check the page before you try again.</p>
        )}
        <div class="row">
          <button type="button" disabled={task.isRunning} onClick={close}>
            Cancel
          </button>
          <button type="submit" class={isHarmful ? 'danger' : 'primary'} aria-disabled={isBusy}>
            {submitText}
          </button>
        </div>
      </form>
    </dialog>
  );
}
