import { signal } from '@preact/signals';

/** The user has turned off live updates, to read the view at their own speed (WCAG 2.2.2). */
export const isPaused = signal(false);

export function resumeUpdates(): void {
  isPaused.value = false;
}
