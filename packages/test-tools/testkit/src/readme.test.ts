import { readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { createMemoryLogStore, createVirtualWorld, MemoryDisk, testLogStore } from './index.ts';
import { everySuite } from './suite/testing/every-suite.ts';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

testLogStore(
  { describe, it },
  {
    name: 'memory',
    capabilities: { crash: true, faults: false, damage: false },
    makeSubject() {
      const disk = new MemoryDisk();
      return Promise.resolve({
        makeStore: () => createMemoryLogStore(disk),
        crash: () => Promise.resolve(disk.crash()),
      });
    },
  },
);

describe('README', () => {
  it('prints what it says', async () => {
    const console = { log: vi.fn() };
    const world = createVirtualWorld({ seed: 7 });
    const runtime = world.runtime('server-1', { drift: 0.01 });
    runtime.setTimer(3_600_000, () =>
      console.log(`an hour by its own clock, ${Math.round(world.nowMs / 1_000)} s by true time`),
    );
    await world.run();
    expect(readme).toContain(`This prints \`${console.log.mock.calls[0]?.[0]}\` immediately.`);
  });

  it('shows what runs here, line by line', () => {
    const lines = (text: string): string[] => text.split('\n').map((line) => line.trim());
    const here = lines(readFileSync(new URL(import.meta.url), 'utf8'));
    const shown = [...readme.matchAll(/```ts\n(.*?)```/gs)].flatMap(([, code = '']) => lines(code));
    expect(shown.filter((line) => !line.startsWith('import ') && !here.includes(line))).toEqual([]);
  });

  it.each(Object.entries(everySuite))('names the capabilities of %s', (name, { capabilities }) => {
    const section = readme.split(`### ${name}\n`)[1]?.split('\n#')[0] ?? '';
    const named = [...section.matchAll(/^\| `(\w+)` \|/gm)].map(([, capability]) => capability);
    expect(named).toEqual(Object.keys(capabilities));
  });
});
