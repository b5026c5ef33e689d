import { signal } from '@preact/signals';
import { clock } from './clock.ts';

/** Paper has no buttons to turn the pages of a list, so lists are longer then. */
export const isPrinting = signal(false);

export function followPrinting(): void {
  for (const type of ['beforeprint', 'afterprint'])
    addEventListener(type, () => {
      isPrinting.value = type === 'beforeprint';
    });
}

/** Nothing is rendered during `print()`, so it is called in the next turn. */
export function printPage(): void {
  isPrinting.value = true;
  clock.setTimer(0, () => print());
}
