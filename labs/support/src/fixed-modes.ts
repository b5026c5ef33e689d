import { fchmodSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

/** Until it is disposed of, an open file gets this mode whichever one is asked for, as on a mounted FAT volume. */
export async function fixedModes(mode: number): Promise<Disposable> {
  const sample = await open(process.execPath);
  await sample.close();
  const handles: Pick<FileHandle, 'chmod'> = Object.getPrototypeOf(sample);
  const { chmod } = handles;
  handles.chmod = async function (this: FileHandle): Promise<void> {
    fchmodSync(this.fd, mode);
  };
  return { [Symbol.dispose]: () => Object.assign(handles, { chmod }) };
}
