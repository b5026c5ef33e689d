import { decodeText, LicError, unicodeText } from '@lic/interfaces';
import { protocolLimits } from '@lic/protocol';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { droppedFiles, isDraggingFiles } from '../../page/dropped-files.ts';
import { useTask } from '../../page/use-task.ts';
import { bytesText, sumOf } from '../../text/numbers.ts';
import { type DryRun, dryRun, LicenseChange } from './license-change.tsx';

/** Takes license files, shows what adding them would change, and adds them once that is confirmed. */
export function NewLicense() {
  const task = useTask<DryRun>();
  const input = useRef<HTMLInputElement>(null);
  const zone = useRef<HTMLDivElement>(null);
  const take = (files: readonly File[]) => {
    if (files.length > 0) task.run(() => tryFiles(files));
  };
  const dropped = droppedFiles.value;
  useLayoutEffect(() => {
    if (dropped.length > 0) droppedFiles.value = [];
    take(dropped);
  }, [dropped]);
  const message = task.value?.message;
  useLayoutEffect(() => {
    if (message !== undefined || task.error !== undefined) zone.current?.scrollIntoView();
  }, [message, task.error]);

  const choose = ({ currentTarget }: { readonly currentTarget: HTMLInputElement }) => {
    take([...(currentTarget.files ?? [])]);
    // Otherwise the same file could not be chosen again.
    currentTarget.value = '';
  };
  return (
    <>
      <div ref={zone} class={isDraggingFiles.value ? 'drop ready' : 'drop'}>
        <b>{task.isRunning ? 'The servers check the license…' : 'Drop license files on this page'}</b>
        <small>They are added to the licenses in force. Superseded and expired licenses are dropped.</small>
        <button type="button" onClick={() => input.current?.click()}>
          Choose files
        </button>
        <input ref={input} type="file" multiple hidden onChange={choose} />
      </div>
      <LicenseChange task={task} />
    </>
  );
}

async function tryFiles(files: readonly File[]): Promise<DryRun> {
  const { reloadBytesMax } = protocolLimits;
  const bytes = sumOf(files, ({ size }) => size);
  if (bytes === 0 || bytes > reloadBytesMax)
    throw new LicError(
      'LICENSE_REFUSED',
      `This file is too large for a license: it has ${bytesText(bytes)}. Licenses have up to ${bytesText(reloadBytesMax)} together.`,
    );
  const license = (await Promise.all(files.map(textOf))).join('\n');
  return dryRun({ verb: 'licenseAdd', license });
}

async function textOf(file: File): Promise<string> {
  const subject = `The license file ${file.name}`;
  return unicodeText(decodeText(new Uint8Array(await file.arrayBuffer()), subject), subject);
}
