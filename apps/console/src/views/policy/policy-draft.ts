import type { OwnDrafts, PolicyDraft } from '../../page/drafts.ts';

/** What the editor shows while there is no policy. */
export const firstLines = `policy: 1
# features:
#   '*':
#     max:
#       - { user: '*', count: 2 }
`;

/** Whether an editor's text is that of a policy. A text field turns every line break into `\n`. */
export function isTextOf(text: string, policy: Pick<PolicyDraft['base'], 'text'>): boolean {
  return text.replaceAll(/\r\n?/g, '\n') === policy.text?.replaceAll(/\r\n?/g, '\n');
}

/** An edit that restores the original text leaves no draft, so the editor follows the active policy again. */
export function afterEdit(draft: PolicyDraft): OwnDrafts {
  const isUnchanged = isTextOf(draft.text, { text: draft.base.text ?? firstLines });
  return { policy: isUnchanged ? undefined : draft };
}

export function afterDiscard({ policy, discardedPolicies = [] }: OwnDrafts): OwnDrafts {
  return { policy: undefined, discardedPolicies: policy ? [...discardedPolicies, policy] : discardedPolicies };
}

/** Brings back the last discarded draft. The present one goes to the far end, so that repeating this reaches them all. */
export function afterRestore({ policy, discardedPolicies = [] }: OwnDrafts): OwnDrafts {
  const others = discardedPolicies.slice(0, -1);
  return { policy: discardedPolicies.at(-1), discardedPolicies: policy ? [policy, ...others] : others };
}
