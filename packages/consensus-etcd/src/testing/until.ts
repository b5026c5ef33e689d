/** Waits for a condition. On timeout, throws with the last observed state. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  seen: () => unknown = () => '',
  boundMs = 25_000,
): Promise<void> {
  const end = performance.now() + boundMs;
  while (!(await condition())) {
    if (performance.now() > end)
      throw new Error(`waited ${boundMs} ms in vain: ${what}\n${JSON.stringify(seen(), null, 2)}`);
    await wait(5);
  }
}

export const wait = (forMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, forMs));
