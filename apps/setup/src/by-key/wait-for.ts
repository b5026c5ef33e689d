import { plain, print } from '@lic/common/src/output/print.ts';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';

/** Repeats an attempt until it returns an object. A text says what it waits for, and is printed when it changes. */
export async function waitFor<Value extends object>(
  pollMs: number,
  attempt: () => Promise<Value | string>,
): Promise<Value> {
  for (let shown = ''; ; ) {
    const outcome = await attempt();
    if (typeof outcome !== 'string') return outcome;
    if (outcome !== shown) print(plain(outcome));
    shown = outcome;
    await sleep(runtime, pollMs);
  }
}
