import { expect, it } from 'vitest';
import { TestTriad } from '../../sessions/testing/test-triad.ts';

it('a trouble that an engine reports without a cause gets one, which tells a full disk', async () => {
  const triad = await TestTriad.start();
  const { server, engine } = triad.leader;
  const causeOf = async (trouble: string | null) => {
    engine?.suspend(trouble);
    await triad.pass();
    return (await triad.during(server.status())).servers[0]?.troubleCause;
  };
  expect(await causeOf(null)).toBeUndefined();
  expect(await causeOf('write: no space left on device')).toEqual({ code: 'DISK_FULL' });
  expect(await causeOf('write: input/output error')).toEqual({ code: 'OTHER' });
});
