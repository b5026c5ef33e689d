import { expect, it } from 'vitest';
import { makeParts, missingTool } from './parts.mjs';

it('a release goes on without a tool, and says what it lacks', async () => {
  const whole = { name: 'a jar', missing: missingTool(process.execPath), make: (to: string) => [`${to}/a.jar`] };
  const lacking = { name: 'a wheel', missing: missingTool('no-such-python'), make: () => ['a.whl'] };
  expect(await makeParts('out', [whole])).toEqual({ paths: ['out/a.jar'], warning: undefined });
  expect(await makeParts('out', [lacking, whole])).toEqual({
    paths: ['out/a.jar'],
    warning: 'This release is INCOMPLETE. It lacks:\n  - a wheel: needs no-such-python',
  });
});
