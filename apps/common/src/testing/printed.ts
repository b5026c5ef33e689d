import { vi } from 'vitest';

/** Runs `work`, and returns its result with everything that it wrote to the standard streams. */
export async function printedBy<Value>(work: () => Promise<Value> | Value) {
  const written = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((name) =>
    vi.spyOn(process[name], 'write').mockImplementation((chunk) => {
      written[name] += String(chunk);
      return true;
    }),
  );
  try {
    const value = await work();
    return { value, ...written };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
