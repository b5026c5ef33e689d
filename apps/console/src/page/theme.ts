import { stored } from './stored.ts';

const kept = stored('localStorage', 'lic.theme');
const { dataset } = document.documentElement;

export function restoreTheme(): void {
  dataset['theme'] = kept.read() ?? 'system';
}

/** Switches between light and dark. Switching back to the system's theme follows the system again. */
export function switchTheme(): void {
  const other = matchMedia('(prefers-color-scheme: dark)').matches ? 'light' : 'dark';
  dataset['theme'] = dataset['theme'] === other ? 'system' : other;
  kept.write(dataset['theme']);
}
