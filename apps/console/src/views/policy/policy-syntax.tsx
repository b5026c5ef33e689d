import { policyExample } from './policy-example.ts';

/** A summary of the policy's format. The console needs no internet access, so it can't link to the manual. */
export function PolicySyntax() {
  return (
    <details class="syntax">
      <summary>Syntax help</summary>
      <div class="stack">
        <pre>{policyExample}</pre>
        <p>
          A rule applies to one <code>user</code>, <code>group</code>, <code>host</code>, <code>hostGroup</code>,{' '}
          <code>display</code>, <code>address</code>, <code>project</code> or <code>product</code>. Durations end in{' '}
          <code>s</code>, <code>m</code>, <code>h</code> or <code>d</code>. Indent with spaces, not tabs.
        </p>
        <p>The manual's page "Policy" also covers prices, name patterns and directory groups.</p>
      </div>
    </details>
  );
}
