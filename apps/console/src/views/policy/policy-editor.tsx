import { useLayoutEffect } from 'preact/hooks';
import { type ActivePolicy, type PolicyPreview, policyIssuesOf } from '../../api/admin-results.ts';
import { drafts } from '../../page/author.ts';
import { connection, hasRole, isHosted } from '../../page/connection.ts';
import type { OwnDrafts } from '../../page/drafts.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { useTask } from '../../page/use-task.ts';
import { Callout } from '../../parts/blocks.tsx';
import { type Action, askToConfirm, send } from '../../parts/confirmation.tsx';
import { Failure, Loaded } from '../../parts/loaded.tsx';
import { PolicyConflict } from './policy-conflict.tsx';
import { afterDiscard, afterEdit, afterRestore, firstLines, isTextOf } from './policy-draft.ts';
import { PolicySyntax } from './policy-syntax.tsx';
import { Issues, PolicyTrial } from './policy-trial.tsx';
import { TextEditor } from './text-editor.tsx';

/** The active policy, to be edited, tried and applied. */
export function PolicyEditor() {
  // A policy may have megabytes, so it is loaded only when it has changed. The previous release does not report that.
  const revision = connection.status.value?.policyRevision;
  const answer = useAnswer(
    revision ?? '',
    async (endpoint, signal): Promise<ActivePolicy> => {
      const { text, revision } = (await endpoint.admin({ verb: 'policyShow' }, signal)).result;
      return { text, revision };
    },
    { isLive: revision === undefined },
  );
  return <Loaded answer={answer}>{(current) => <PolicyForm current={current} />}</Loaded>;
}

function PolicyForm({ current }: { readonly current: ActivePolicy }) {
  const activeText = current.text;
  const { policy: draft, discardedPolicies = [] } = drafts.own.value;
  const isDraftActive = draft !== undefined && isTextOf(draft.text, current);
  // A draft that has become the active policy would conflict with the next change.
  useLayoutEffect(() => {
    if (isDraftActive) drafts.change({ policy: undefined });
  }, [isDraftActive]);
  const { text, base } =
    draft === undefined || isDraftActive ? { text: activeText ?? firstLines, base: current } : draft;
  const trial = useTask<{ readonly text: string; readonly preview: PolicyPreview }>();
  const change = (changes: OwnDrafts) => {
    drafts.change(changes);
    trial.reset();
  };
  const edit = (typed?: string) =>
    change(typed === undefined ? { policy: undefined } : afterEdit({ text: typed, base }));
  const rebase = () => change(afterEdit({ text, base: current }));
  const tryOut = async () => ({ text, preview: (await connection.admin({ verb: 'policyCheck', text })).result });
  // Holders come and go, so an earlier check is not good enough for the confirmation.
  const checkAndApply = () =>
    trial.run(async () => {
      const checked = await tryOut();
      const isStillShown = (drafts.own.peek().policy?.text ?? text) === text;
      if (isStillShown) askToConfirm(apply({ text, ifRevision: base.revision }, checked.preview, edit));
      return checked;
    });
  const hasConflict = base.text !== activeText;
  const canApply = text !== activeText && !hasConflict && !trial.isRunning;
  const preview = trial.value?.text === text ? trial.value.preview : undefined;
  const issues = policyIssuesOf(trial.error);
  return (
    <div class="halves policy">
      <TextEditor text={text} onEdit={edit} />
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
          {draft && (
            <button type="button" class="quiet" onClick={() => change(afterDiscard(drafts.own.peek()))}>
              Discard changes
            </button>
          )}
          {discardedPolicies.length > 0 && (
            <button type="button" class="quiet" onClick={() => change(afterRestore(drafts.own.peek()))}>
              Restore discarded draft
            </button>
          )}
        </div>
        {drafts.unstored.value.some((author) => author === drafts.author.value) && (
          <Callout tone="warning">
            <b>The browser can't store this draft.</b> If you reload the page or sign in again, you lose it.
          </Callout>
        )}
        {hasConflict && <PolicyConflict before={base.text ?? ''} after={activeText ?? ''} onMerged={rebase} />}
        {issues ? (
          <Issues tone="critical" title="This policy would be rejected." issues={issues} />
        ) : (
          <Failure error={trial.error} />
        )}
        {preview && <PolicyTrial preview={preview} isAlert />}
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

const apply = (
  edited: { readonly text: string; readonly ifRevision: string | undefined },
  preview: PolicyPreview,
  onApplied: () => void,
): Action => ({
  buttonText: 'Apply',
  title: 'Apply the policy',
  effect: `This replaces the active policy${isHosted() ? '' : ' on all servers'}.`,
  details: <PolicyTrial preview={preview} />,
  isHarmful: preview.deniedCount > 0,
  async run() {
    const message = await send({ verb: 'policyApply', ...edited });
    onApplied();
    return message;
  },
});
