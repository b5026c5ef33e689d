import { decodeLicenseFile } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol/internal';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { droppedFiles, isDraggingFiles } from '../../page/dropped-files.ts';
import { useTask } from '../../page/use-task.ts';
import { UploadButton } from '../../parts/upload-button.tsx';
import { bytesText, sumOf } from '../../text/numbers.ts';
import { type DryRun, dryRun, LicenseChange } from './license-change.tsx';

/** Takes license files, shows what adding them would change, and adds them once that is confirmed. */
export function NewLicense() {
  const task = useTask<DryRun>();
  const zone = useRef<HTMLDivElement>(null);
  const dropped = droppedFiles.value;
  useLayoutEffect(() => {
    if (dropped.length === 0) return;
    droppedFiles.value = [];
    task.run(() => tryFiles(dropped));
  }, [dropped]);
  const message = task.value?.message;
  useLayoutEffect(() => {
    if (message !== undefined || task.error !== undefined) zone.current?.scrollIntoView();
  }, [message, task.error]);

  return (
    <>
      <div ref={zone} class={isDraggingFiles.value ? 'drop ready' : 'drop'}>
        <b>{task.isRunning ? 'Checking the license…' : 'Drop license files on this page'}</b>
        <small>They are added to the active licenses. Superseded and expired licenses are removed.</small>
        <small>
          If you have a license key, run <code>lic license pull</code> on a server to download the license instead.
        </small>
        <UploadButton text="Choose files" />
      </div>
      <LicenseChange task={task} />
    </>
  );
}

async function tryFiles(files: readonly File[]): Promise<DryRun> {
  const { reloadBytesMax } = protocolLimits;
  const bytes = sumOf(files, ({ size }) => size);
  if (bytes === 0) throw new LicError('LICENSE_REFUSED', 'This file is empty.');
  if (bytes > reloadBytesMax)
    throw new LicError(
      'LICENSE_REFUSED',
      `This file is too large (${bytesText(bytes)}). License files can total at most ${bytesText(reloadBytesMax)}.`,
    );
  const license = (await Promise.all(files.map(textOf))).join('\n');
  return dryRun({ verb: 'licenseAdd', license });
}

async function textOf(file: File): Promise<string> {
  return decodeLicenseFile(new Uint8Array(await file.arrayBuffer()), `The license file ${file.name}`);
}
