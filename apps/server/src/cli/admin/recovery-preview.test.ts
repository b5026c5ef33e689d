import type { StatusReport } from '@lic/protocol';
import { describe, expect, it } from 'vitest';
import { previewOtherGone, previewRecovery, previewRollback, silentServersOf } from './recovery-preview.ts';
import type { RecoverySurvey } from './recovery-survey.ts';

const ownLog = { isLogShared: false, unappliedEntries: 0, opening: { earlier: [], othersInMs: 73_000 } };
const sharedLog = { ...ownLog, isLogShared: true };
const unknownLog = { whyUnknown: 'ash did not respond to this command' };

const servers = (names: readonly string[] | undefined, state = 'unreachable') =>
  names?.map((name) => ({ name, state })) as RecoverySurvey['others'];

/** By default, an isolated server whose other servers are silent. */
function survey(changes: Partial<RecoverySurvey> = {}): RecoverySurvey {
  const others = servers(['birch', 'cedar']);
  return {
    name: 'ash',
    state: 'isolated',
    others,
    answered: ['ash'],
    licenses: undefined,
    preview: ownLog,
    ...changes,
  };
}

const previewWith = (names: readonly string[] | undefined) =>
  previewRecovery(survey({ others: servers(names), preview: unknownLog }));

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

it('names the servers that must stay stopped, and those of them that have answered', () => {
  expect(silentServersOf(survey({ answered: ['ash', 'cedar'] }))).toEqual({
    founder: 'ash',
    leftBehind: [],
    silent: ['birch', 'cedar'],
    running: ['cedar'],
  });
});

it.each<Partial<RecoverySurvey>>([
  { state: 'in-control' },
  { state: 'standby' },
  { preview: sharedLog },
  { others: servers(['birch', 'cedar'], 'learner') },
])('asks no server to stay stopped for %j', (changes) => {
  expect(previewRecovery(survey(changes)).warning).toEqual([]);
});

it.each([
  ['isolated', ownLog, []],
  ['standby', ownLog, ['would be rejected']],
  ['standby', unknownLog, ['If the servers use a shared log']],
] as const)('mentions a rejection or a shared log only where they may apply (%s, %j)', (state, preview, mentioned) => {
  const text = previewRecovery(survey({ state, preview })).consequences.join('\n');
  expect(text.match(/would be rejected|If the servers use a shared log/g) ?? []).toEqual(mentioned);
});

it.each([
  [ownLog, 'in 73 s: all features'],
  [{ ...ownLog, unappliedEntries: 4 }, 'has not applied yet: 4'],
  [{ isLogShared: false, unappliedEntries: 4 }, 'because ash has not applied its log yet'],
  [unknownLog, 'because ash did not respond to this command'],
])('says when checkouts resume, or why that is unknown (%j)', (preview, lastLine) => {
  const { details, opening } = previewRecovery(survey({ preview }));
  expect(details.at(-1)).toContain(lastLine);
  expect(opening).toEqual('opening' in preview ? preview.opening : undefined);
});

it('warns before a rollback only of silent servers that have a log of their own', () => {
  expect(previewRollback(survey())).toMatchObject({
    opening: ownLog.opening,
    warning: [expect.stringContaining('no response from birch and cedar'), expect.any(String)],
  });
  for (const leader of [undefined, survey({ preview: sharedLog }), survey({ others: servers(['birch'], 'standby') })])
    expect(previewRollback(leader).warning).toEqual([]);
});

describe('the preview of --other-gone', () => {
  const preview = (yieldsTo: string[] | undefined, isGranting = false) =>
    previewOtherGone({ leader: survey(), report: { yieldsTo } as StatusReport, isGranting });

  it.each([
    [['birch', 'cedar'], false, /can't tell a dead instance.*stopped on birch and cedar,/],
    [[], true, /is still running, and granting.*stopped on its servers,/],
  ])('warns of the servers %j, and says when checkouts resume', (yieldsTo, isGranting, warning) => {
    const shown = preview(yieldsTo, isGranting);
    expect(shown.warning.join()).toMatch(warning);
    expect(shown.opening).toEqual(ownLog.opening);
  });

  it('says that servers which do not yield would reject it', () => {
    const consequences = [expect.stringContaining('would be rejected')];
    expect(preview(undefined)).toMatchObject({ consequences, details: [], warning: [] });
  });

  it('still warns if no server has answered', () => {
    const shown = previewOtherGone({ leader: undefined, report: undefined, isGranting: false });
    expect([shown.details, shown.warning[0]]).toEqual([[], expect.stringContaining('granted twice')]);
  });
});
