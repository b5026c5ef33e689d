import { signal } from '@preact/signals';
import { isHosted } from './connection.ts';
import { goTo, route } from './route.ts';

/** Files that were chosen or dropped on the page, until the license view takes them. */
export const droppedFiles = signal<readonly File[]>([]);
export const isDraggingFiles = signal(false);

/** Opens the license view, which previews these files. */
export function offerFiles(files: readonly File[]): void {
  droppedFiles.value = files;
  if (route.value.view !== 'license') goTo('license');
}

/** Accepts dropped files in every view. Otherwise the browser would leave the console to display them. */
export function acceptDroppedFiles(): void {
  const onDrag = (event: DragEvent) => {
    if (!event.dataTransfer?.types.includes('Files')) return;
    // The field for a list of staff takes its file itself.
    if (event.target instanceof HTMLInputElement && event.target.type === 'file') return;
    event.preventDefault();
    if (isHosted()) return;
    isDraggingFiles.value = event.type === 'dragover';
    if (event.type === 'drop') offerFiles([...event.dataTransfer.files]);
  };
  for (const type of ['dragover', 'dragleave', 'drop'] as const) addEventListener(type, onDrag);
}
