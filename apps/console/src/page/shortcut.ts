import { signal } from '@preact/signals';
import { stored } from './stored.ts';

const kept = stored('localStorage', 'lic.shortcut');

/** Whether `/` moves the focus to the search. Speech input can type it by accident, so it is optional (WCAG 2.1.4). */
export const hasShortcut = signal(kept.read() !== 'off');

export function setShortcut(isOn: boolean): void {
  hasShortcut.value = isOn;
  kept.write(isOn ? undefined : 'off');
}
