import { expect, it } from 'vitest';
import { playInSync } from './play.ts';
import { generateScenario } from './scenario.ts';

it('a triad that is in sync on slow disks survives the kill of its leader', { tags: 'guarantee' }, async () => {
  const { violation, faults, rarePaths, trace } = await playInSync(generateScenario(8), 40);
  expect(violation, trace.join('\n')).toBeUndefined();
  expect(faults).toEqual({ slowSyncs: 1 });
  expect(Object.keys(rarePaths)).toEqual(['In sync, within the bounds', 'In sync, then a kill of a leader']);
});
