import { expect, it } from 'vitest';
import { previewRecovery } from './recovery-preview.ts';
import type { RecoverySurvey } from './recovery-survey.ts';

/** The preview for an isolated server whose other servers are silent. */
function previewWith(names: readonly string[] | undefined) {
  const others = names?.map((name) => ({ name, state: 'unreachable' })) as RecoverySurvey['others'];
  const preview = { whyUnknown: 'ash runs an older version' };
  return previewRecovery({ name: 'ash', state: 'isolated', others, answered: ['ash'], licenses: undefined, preview });
}

it.each([
  ['are silent', ['birch', 'cedar']],
  ['are unknown', undefined],
])('warns of lost data, and of restarting the other servers, if they %s', (_, names) => {
  const text = previewWith(names).consequences.join('\n');
  expect(text).toContain('Data held only by the other servers will be lost');
  expect(text).toContain('must stay stopped');
});

it('mentions no other servers for a single server', () => {
  const { consequences, warning } = previewWith([]);
  expect(consequences.join('\n')).not.toContain('other server');
  expect(warning).toEqual([]);
});
