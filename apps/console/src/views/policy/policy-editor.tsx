import { effect, signal } from '@preact/signals';
import { useMemo, useRef } from 'preact/hooks';
import { type ActivePolicy, type PolicyPreview, policyIssuesOf } from '../../api/admin-results.ts';
import { connection, hasRole, isHosted } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { warnBeforeLeaving } from '../../page/use-leave-warning.ts';
import { useTask } from '../../page/use-task.ts';
import { type Action, askToConfirm, send } from '../../parts/confirmation.tsx';
import { Failure, Loaded } from '../../parts/loaded.tsx';
import { countText } from '../../text/numbers.ts';
import { PolicyConflict } from './policy-conflict.tsx';
import { PolicySyntax } from './policy-syntax.tsx';
import { deniedText, Issues, PolicyTrial } from './policy-trial.tsx';

const firstLines = `policy: 1
# features:
#   '*':
#     max:
#       - { user: '*', count: 2 }
`;

/**
 * The edited text, and the policy that was active when editing began. It is kept while the user looks at other views.
 */
const draft = signal<{ readonly text: string; readonly base: ActivePolicy } | undefined>(undefined);

// A reload would lose the draft on any view, not only while the editor is shown.
effect(() => (draft.value && draft.value.text !== draft.value.base.text ? warnBeforeLeaving() : undefined));

/** The policy in force, to be edited, tried and applied. */
export function PolicyEditor() {
  const answer = useAnswer(
    'policy',
    async (endpoint, signal) => (await endpoint.admin({ verb: 'policyShow' }, signal)).result,
  );
  return <Loaded answer={answer}>{(current) => <PolicyForm current={current} />}</Loaded>;
}

function PolicyForm({ current }: { readonly current: ActivePolicy }) {
  const activeText = current.text;
  const { text, base } =
    draft.value === undefined || draft.value.text === activeText
      ? { text: activeText ?? firstLines, base: current }
      : draft.value;
  const trial = useTask<{ readonly text: string; readonly preview: PolicyPreview }>();
  const edit = (edited?: string) => {
    draft.value = edited === undefined ? undefined : { text: edited, base };
    trial.reset();
  };
  const rebase = () => {
    draft.value = { text, base: current };
    trial.reset();
  };
  const tryOut = async () => ({ text, preview: (await connection.admin({ verb: 'policyCheck', text })).result });
  // Holders come and go, so an earlier check is not good enough for the confirmation.
  const checkAndApply = () =>
    trial.run(async () => {
      const checked = await tryOut();
      const isStillShown = (draft.peek()?.text ?? text) === text;
      if (isStillShown) askToConfirm(apply({ text, ifRevision: base.revision }, checked.preview, edit));
      return checked;
    });
  const hasConflict = base.text !== activeText;
  const canApply = text !== activeText && !hasConflict && !trial.isRunning;
  const preview = trial.value?.text === text ? trial.value.preview : undefined;
  const issues = policyIssuesOf(trial.error);
  return (
    <div class="halves policy">
      <div>
        <Editor text={text} onEdit={edit} />
        <small>{countText(text.trimEnd().split('\n').length, 'line')}</small>
      </div>
      <div class="stack trial">
        <div class="row">
          <button type="button" aria-disabled={trial.isRunning} onClick={() => trial.run(tryOut)}>
            Check policy
          </button>
          {hasRole('admin') && (
            <button
              type="button"
              class="primary"
              aria-label="Apply the policy"
              aria-haspopup="dialog"
              aria-disabled={!canApply}
              onClick={() => canApply && checkAndApply()}
            >
              Apply
            </button>
          )}
          {draft.value && (
            <button type="button" class="quiet" onClick={() => edit()}>
              Discard changes
            </button>
          )}
        </div>
        {hasConflict && <PolicyConflict before={base.text ?? ''} after={activeText ?? ''} onMerged={rebase} />}
        {issues ? (
          <Issues tone="critical" title="This policy would be rejected." issues={issues} />
        ) : (
          <Failure error={trial.error} />
        )}
        {preview && <PolicyTrial preview={preview} />}
        {preview === undefined && trial.error === undefined && (
          <p class="muted">
            {activeText === null && 'There is no active policy, so only the license limits checkouts. '}
            <b>Check policy</b> finds errors, and shows which current holders and waiting users your changes would deny.{' '}
            {hasRole('admin') ? (
              <>
                <b>Apply</b> runs the same check, and asks you before anything changes.
              </>
            ) : (
              'Only an admin can apply them.'
            )}
          </p>
        )}
        <PolicySyntax />
      </div>
    </div>
  );
}

/** A text with line numbers, which denials and errors use to cite rules. */
function Editor({ text, onEdit }: { readonly text: string; readonly onEdit: (text: string) => void }) {
  const gutter = useRef<HTMLPreElement>(null);
  const numbers = useMemo(
    () =>
      text
        .split('\n')
        .map((_line, index) => index + 1)
        .join('\n'),
    [text],
  );
  return (
    <div class="editor">
      <pre ref={gutter} aria-hidden="true">
        {numbers}
      </pre>
      <textarea
        aria-label="Policy, in YAML"
        spellcheck={false}
        autocapitalize="off"
        value={text}
        onInput={(event) => onEdit(event.currentTarget.value)}
        onScroll={(event) => gutter.current?.scrollTo(0, event.currentTarget.scrollTop)}
      />
    </div>
  );
}

const apply = (
  edited: { readonly text: string; readonly ifRevision: string | undefined },
  preview: PolicyPreview,
  onApplied: () => void,
): Action => ({
  buttonText: 'Apply',
  title: 'Apply the policy',
  effect: `This replaces the active policy${isHosted() ? '' : ' on all servers'}. ${deniedText(preview)}`,
  isHarmful: preview.deniedCount > 0,
  async run() {
    const message = await send({ verb: 'policyApply', ...edited });
    onApplied();
    return message;
  },
});
