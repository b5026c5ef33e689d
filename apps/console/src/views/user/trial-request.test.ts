import { controlRequestSchema } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { type TrialField, trialProblem, trialRequest } from './trial-request.ts';

it('sends every field of the form, and requests the other features on the same terms', () => {
  const terms = { version: '12.0', releasedAt: '2026-03-31', display: 'left', shareKey: 'job' };
  const requester = { host: 'desk', address: '10.1.2.3', product: 'studio', project: 'apollo', via: 'web' };
  const typed: Record<TrialField, string> = { ...terms, ...requester, count: '3', countMin: '2', more: ' mesh, sim ' };
  const item = { ...terms, count: 3, countMin: 2 };
  const more = ['mesh', 'sim'].map((feature) => ({ feature, ...item }));
  const request = { verb: 'explain', ...trialRequest('ann', 'cad', typed) };
  expect(controlRequestSchema.parse(request)).toEqual({
    verb: 'explain',
    user: 'ann',
    feature: 'cad',
    ...item,
    ...requester,
    more,
  });
});

it('leaves out empty fields', () => {
  expect(trialRequest('ann', 'cad', { display: ' ', count: '', more: ',' })).toEqual({
    user: 'ann',
    feature: 'cad',
    count: 1,
  });
});

it.each([{ address: '10.1' }, { count: '0' }, { countMin: '1.5' }, { releasedAt: '2026-3' }])(
  'asks for a correction of %j',
  (typed) => {
    expect(trialProblem(trialRequest('ann', 'cad', typed))).toMatch(/^Enter /);
  },
);
